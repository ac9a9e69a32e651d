"""Reads lines of ROW, COLUMN and VALUE, separated by tabs, and prints a Markdown table of median [minimum..maximum].
Rows of zeros are omitted.

The first column is divided, round by round, by each column that is named as an argument. If BENCH_RAW names a file, the
input is copied to it, for bench/all."""
import os
import statistics
import sys
from pathlib import Path


def spread(values):
    if not values:
        return ""
    median = statistics.median(values)
    form = ",.0f" if median >= 100 or all(value % 1 == 0 for value in values) else ".1f" if median >= 10 else ".2f"
    low, high = f"{min(values):{form}}", f"{max(values):{form}}"
    return low if low == high else f"{median:{form}} [{low}..{high}]"


def ratio(dividends, divisors):
    ratios = [a / b for a, b in zip(dividends, divisors) if b]
    if not ratios or min(dividends + divisors) < 0:
        return ""
    median = statistics.median(ratios)
    return f"{median:.3f}" if 0 < median < 0.1 else f"{median:.2f}"


def overlaps(first, second):
    return bool(first and second) and min(first) <= max(second) and min(second) <= max(first)


def parse(text):
    """Returns a list of samples: (row, column, value)."""
    return [(row, column, float(value)) for row, column, value in (line.split("\t") for line in text.splitlines())]


def group(samples):
    """Returns {row: {column: values}}."""
    rows = {}
    for row, column, value in samples:
        rows.setdefault(row, {}).setdefault(column, []).append(value)
    return rows


def labels(rows):
    """Returns the leading cells of each row. If rows of the form "CASE: QUANTITY" repeat a case, the cases get a column."""
    parts = [row.rpartition(": ")[::2] for row in rows]
    repeats = [False] + [bool(case) and case == previous for (previous, _), (case, _) in zip(parts, parts[1:])]
    if not any(repeats):
        return [[row] for row in rows]
    return [["" if is_repeat else case, quantity] if case else [quantity, ""] for (case, quantity), is_repeat in zip(parts, repeats)]


def table(samples, references, marks_ties=False):
    rows = {row: cells for row, cells in group(samples).items() if any(map(any, cells.values()))}
    if not rows:
        return "All results are 0."
    columns = list(dict.fromkeys(column for cells in rows.values() for column in cells))
    compared = [column for column in columns[1:] if column in references]
    leading = labels(rows)
    header = [""] * len(leading[0]) + columns + [f"{columns[0]} / {column}" for column in compared]
    lines = ["| " + " | ".join(header) + " |", "|---" * len(header) + "|"]
    for label, cells in zip(leading, rows.values()):
        values = [spread(cells.get(column)) for column in columns]
        pairs = [(cells.get(columns[0], []), cells.get(column, [])) for column in compared]
        ratios = ["tie" if marks_ties and overlaps(*pair) else ratio(*pair) for pair in pairs]
        lines.append("| " + " | ".join(label + values + ratios) + " |")
    return "\n".join(lines)


if __name__ == "__main__":
    text = sys.stdin.read()
    if "BENCH_RAW" in os.environ:
        Path(os.environ["BENCH_RAW"]).write_text(text, "utf-8")
    print(table(parse(text), sys.argv[1:]))
