"""Records the results of jobs and health checks once per second, and compares them."""
import asyncio
import dataclasses
import re
import time

WINDOW_SECONDS = 30
# A result must also outlast the sample of a check, or a fault could begin or end between the two.
MARGIN_SECONDS = 2
JOB_TIMEOUT_SECONDS = 8  # two leader windows of the localnet
# A job that does not involve the process under test. While it fails, as on an overloaded host, no check is judged.
CONTROL = "control"
NO_RESPONSE = "the check got no reply"


class Failure(Exception):
    """A response that is not a success."""


@dataclasses.dataclass
class Sample:
    started: float
    ended: float = 0
    ok: bool | None = None  # None while in progress
    error: str = ""


class Series:
    """Starts an attempt every second, without waiting for earlier ones. An attempt succeeds unless it raises an exception or times out."""

    def __init__(self, attempt, timeout_seconds):
        self.attempt, self.timeout_seconds, self.samples, self.pending = attempt, timeout_seconds, [], set()

    async def repeat(self, on_change):
        self.on_change, self.latest = on_change, Sample(0)
        while True:
            self.samples.append(Sample(time.monotonic()))
            task = asyncio.create_task(self.complete(self.samples[-1]))
            self.pending.add(task)
            task.add_done_callback(self.pending.discard)
            await asyncio.sleep(1)

    async def complete(self, sample):
        try:
            await asyncio.wait_for(self.attempt(), self.timeout_seconds)
            sample.ok = True
        except Failure as failure:
            sample.ok, sample.error = False, " ".join(str(failure).split())
        except Exception as error:  # also a malformed response
            sample.ok, sample.error = False, self.describe(error)
        sample.ended = time.monotonic()
        if (sample.ok, re.sub(r"\d", "", sample.error)) != (self.latest.ok, re.sub(r"\d", "", self.latest.error)):
            self.on_change(sample.error if not sample.ok else "ok")
        self.latest = sample

    def describe(self, error):
        return type(error).__name__

    async def drain(self):
        await asyncio.gather(*self.pending)

    def duration(self, ok, since):
        """For how many seconds after `since` the latest attempts have had this result."""
        first = last = None
        for sample in self.samples:
            if sample.ok is None:
                break
            first, last = (first or sample.started, sample.started) if sample.ok == ok and sample.started >= since else (None, None)
        return last - first if first else 0

    def result_throughout(self, check):
        """The result of all attempts of the window that ends with this sample of a check; None if they differ, or do not cover it."""
        first, last = check.started - WINDOW_SECONDS, check.ended + MARGIN_SECONDS
        results = [sample.ok for sample in self.samples if first <= sample.started <= last]
        is_covered = self.samples[0].started <= first and last <= self.samples[-1].started and len(results) >= WINDOW_SECONDS / 2
        return results[0] if is_covered and len(set(results)) == 1 else None

    def last_error(self):
        return next((sample.error for sample in reversed(self.samples) if sample.ok is False), "no result")


class Job(Series):
    """What a user wants done. `claim` matches a health check's statement that this job fails."""

    def __init__(self, attempt, claim=None):
        super().__init__(attempt, JOB_TIMEOUT_SECONDS)
        self.claim = claim


class Check(Series):
    """A health check, and the names of the jobs that it covers."""

    def __init__(self, attempt, covers, has_reason=True):
        super().__init__(attempt, 15)  # longer than the timeout of the upstream call that getHealth makes
        self.covers, self.has_reason = covers, has_reason

    def describe(self, error):
        return NO_RESPONSE


def violation(jobs, check, sample, fault, results):
    """How this sample contradicts the results of the jobs, or None. `fault` is None unless it has lasted for the window, since another reason may then be true."""
    failed = [job for job in check.covers if results[job] is False]
    if failed and sample.ok:
        return "passed although '%s' had failed for %d s" % (failed[0], WINDOW_SECONDS)
    if all(results[job] for job in check.covers) and not sample.ok:
        return "failed although its jobs had succeeded for %d s" % WINDOW_SECONDS
    if failed and fault and check.has_reason:
        false_claims = [fault.false_reason, *(jobs[job].claim for job in jobs if results[job])]
        if any(claim and re.search(claim, sample.error, re.I) for claim in false_claims):
            return "gave a false reason"
        if not re.search(fault.reason, sample.error, re.I):
            return "gave no reason that matches /%s/" % fault.reason
    return None


def judge(jobs, checks, fault, started, injected, removed, ended):
    """Returns the violations between these times, and the reason of each check that rightly failed."""
    violations, reasons = [], []
    for name, check in checks.items():
        found, reason, judged = {}, None, 0
        for sample in (sample for sample in check.samples if started <= sample.started <= ended):
            results = {job: series.result_throughout(sample) for job, series in jobs.items()}
            if not results.get(CONTROL, True):
                continue
            covered = [results[job] for job in check.covers]
            judged += False in covered or all(covered)
            active = fault if injected + WINDOW_SECONDS - MARGIN_SECONDS < sample.started and sample.ended < removed else None
            if text := violation(jobs, check, sample, active, results):
                found.setdefault(text, []).append(sample)
            elif active and False in covered:
                reason = sample.error
        for text, samples in found.items():
            violations.append("%s %s (%d samples from second %d) %s" % (name, text, len(samples), samples[0].started - started, samples[0].error))
        if not judged:
            violations.append("%s was never judged, because the results of its jobs kept changing" % name)
        if reason:
            reasons.append("%s: %s" % (name, reason))
    return violations, reasons
