using System.Collections.Immutable;
using Mesh.Fuzz.Coverage;
using Mesh.Fuzz.Targets;

namespace Mesh.Fuzz.Running;

/// <summary>
/// Searches for findings. It changes inputs that took branches which no other had taken, and continues with those that take new
/// ones.
/// </summary>
internal sealed class FuzzRun
{
    private const int Calibrations = 3;
    private const int MaxFindings = 10;
    private static readonly TimeSpan MaxShrinking = TimeSpan.FromSeconds(5);

    private readonly FuzzTarget _target;
    private readonly Random _random;
    private readonly BranchCounts _counts;
    private readonly LastInput _last;
    private readonly Mutator _mutator;
    private readonly SeenBranches _seen = new();
    private readonly List<byte[]> _inputs = [];
    private readonly Dictionary<string, Finding> _findings = [];

    public FuzzRun(FuzzTarget target, Random random, BranchCounts counts, LastInput last)
    {
        (_target, _random, _counts, _last) = (target, random, counts, last);
        _mutator = new Mutator(random, [.. target.Words], target.MaxInputBytes);
    }

    /// <summary>The findings, each only once.</summary>
    public IReadOnlyCollection<Finding> Findings => _findings.Values;

    /// <summary>The number of inputs that were parsed.</summary>
    public long Runs { get; private set; }

    /// <summary>The number of branches that were taken.</summary>
    public int Branches => _seen.Count;

    /// <summary>The inputs that took branches which no earlier one had taken.</summary>
    public ImmutableArray<byte[]> Inputs => [.. _inputs];

    /// <summary>Runs inputs until it is cancelled, or there are enough findings.</summary>
    /// <param name="start">The inputs to run first, unchanged.</param>
    /// <param name="end">Ends the run.</param>
    public void Run(IEnumerable<byte[]> start, CancellationToken end)
    {
        foreach (var input in start)
        {
            Try(input);
        }

        while (!end.IsCancellationRequested && _findings.Count < MaxFindings)
        {
            Try(_inputs.Count == 0 ? _mutator.Mutate([], []) : _mutator.Mutate(Any(), Any()));
        }
    }

    /// <summary>Returns a few short inputs that together take the same branches.</summary>
    public static ImmutableArray<byte[]> Minimize(FuzzTarget target, BranchCounts counts, LastInput last, IEnumerable<byte[]> inputs)
    {
        var run = new FuzzRun(target, new Random(0), counts, last);
        run.Run(inputs.OrderBy(input => input.Length), new CancellationToken(canceled: true));
        return run.Inputs;
    }

    private void Try(byte[] input)
    {
        if (Examine(input) is { } finding)
        {
            AddFinding(finding);
        }
        else if (_seen.HasNew(_counts.Counts))
        {
            Calibrate(input);
        }
    }

    private Finding? Examine(byte[] input)
    {
        Runs++;
        _last.Note(input);
        _counts.Clear();
        return Finding.Of(_target, input);
    }

    /// <summary>
    /// Runs an input several times: branches that other threads take, or that are taken only once, do not depend on the input.
    /// </summary>
    private void Calibrate(byte[] input)
    {
        var runs = new List<byte[]>();
        while (runs.Count < Calibrations)
        {
            if (Examine(input) is { } finding)
            {
                AddFinding(finding);
                return;
            }

            runs.Add(_counts.Counts.ToArray());
        }

        if (_seen.Add(runs))
        {
            _inputs.Add(input);
        }
    }

    private void AddFinding(Finding finding)
    {
        if (!_findings.ContainsKey(finding.Kind))
        {
            using var enough = new CancellationTokenSource(MaxShrinking, TimeProvider.System);
            _findings.Add(finding.Kind, finding.Shrink(_target, enough.Token));
        }
    }

    /// <summary>Prefers newer inputs, from which the run has not continued yet.</summary>
    private byte[] Any() => _inputs[_random.Next(2) == 0 ? _random.Next(_inputs.Count) : Math.Max(_random.Next(_inputs.Count), _random.Next(_inputs.Count))];
}
