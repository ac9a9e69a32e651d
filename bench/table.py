"""Reads lines of ROW, COLUMN and VALUE, separated by tabs, and prints a Markdown table of median [minimum..maximum].

The first column is divided, round by round, by each column that is named as an argument."""
import statistics
import sys


def spread(values):
    if not values:
        return ""
    median = statistics.median(values)
    form = ",.0f" if median >= 100 else ".1f" if median >= 10 else ".2f"
    return f"{median:{form}} [{min(values):{form}}..{max(values):{form}}]"


def ratio(dividends, divisors):
    ratios = [a / b for a, b in zip(dividends, divisors) if b]
    return f"{statistics.median(ratios):.2f}" if ratios else ""


rows = {}
for line in sys.stdin:
    row, column, value = line.split("\t")
    rows.setdefault(row, {}).setdefault(column, []).append(float(value))
columns = list(dict.fromkeys(column for cells in rows.values() for column in cells))
compared = [column for column in columns[1:] if column in sys.argv[1:]]

print("| |", " | ".join(columns + [f"{columns[0]} / {column}" for column in compared]), "|")
print("|---" * (1 + len(columns) + len(compared)) + "|")
for row, cells in rows.items():
    values = [spread(cells.get(column)) for column in columns]
    ratios = [ratio(cells.get(columns[0], []), cells.get(column, [])) for column in compared]
    print("|", " | ".join([row] + values + ratios), "|")
