"""Draws the summary table of docs/benchmarks.md with Matplotlib, which nothing else needs."""
import hashlib
from pathlib import Path
from typing import NamedTuple

# Each is legible on a light and on a dark page.
TEXT, WIN, TIE, LOSS = "#76808c", "#2f81f7", "#9198a1", "#db6d28"


class Bar(NamedTuple):
    job: str
    peer: str
    advantage: float  # above 1 if Vexor is better
    is_tie: bool


def fingerprint(bars: list[Bar]) -> str:
    return hashlib.sha256(repr(bars).encode()).hexdigest()


def is_current(path: Path, bars: list[Bar]) -> bool:
    return fingerprint(bars) in path.read_text("utf-8")


def draw(path: Path, bars: list[Bar]) -> None:
    import matplotlib
    from matplotlib.figure import Figure

    matplotlib.rcParams.update({"svg.hashsalt": "vexor", "text.color": TEXT, "xtick.color": TEXT, "ytick.color": TEXT, "axes.labelcolor": TEXT})
    ordered = sorted(bars, key=lambda bar: bar.advantage)
    figure = Figure(figsize=(9, 0.3 * len(bars) + 0.8), layout="constrained")
    axes = figure.subplots()
    axes.set_xscale("log")
    drawn = axes.barh([f"{bar.job} ({bar.peer})" for bar in ordered], [bar.advantage - 1 for bar in ordered], left=1,
                      color=[TIE if bar.is_tie else WIN if bar.advantage > 1 else LOSS for bar in ordered])
    axes.bar_label(drawn, ["tie" if bar.is_tie else f"{max(bar.advantage, 1 / bar.advantage):.1f}×" for bar in ordered], padding=4)
    axes.axvline(1, color=TEXT, linewidth=1)
    limit = 2 * max(max(bar.advantage, 1 / bar.advantage) for bar in bars)
    axes.set_xlim(1 / limit, limit)
    axes.set_xticks([limit**-0.5, limit**0.5], ["← the peer is better", "Vexor is better →"])
    axes.set_xlabel("logarithmic scale")
    axes.margins(y=0.01)
    axes.tick_params(which="both", length=0)
    axes.minorticks_off()
    axes.spines[:].set_visible(False)
    figure.savefig(path, transparent=True, metadata={"Date": None, "Identifier": fingerprint(bars)})
