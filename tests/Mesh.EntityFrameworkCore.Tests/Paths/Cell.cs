namespace Mesh.EntityFrameworkCore.Tests.Paths;

/// <summary>The decision for one path and one check: a probe that runs the path, a reason why the check does not apply, or both.</summary>
internal sealed record Cell
{
    /// <summary>The space that a probe leaves below a size limit, for the context and the JSON around the value.</summary>
    private const int SizeMargin = 2_000;

    /// <summary>Longer than every first retry delay, and shorter than the time for which a reply is stored.</summary>
    private static readonly TimeSpan RetryTime = TimeSpan.FromSeconds(30);

    /// <summary>Longer than every timeout, and than the time for which an idle key stays in memory.</summary>
    private static readonly TimeSpan LongTime = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private Cell()
    {
    }

    /// <summary>Only the role that the destination requires arrives.</summary>
    public static Cell Authorized { get; } = Probe(async (app, path) =>
    {
        var (admin, clerk) = (await new Trial(app).RunAsync(path), await new Trial(app) { Role = "clerk" }.RunAsync(path));
        Assert.Equal((null, 1, 0), (admin.Error, admin.Arrivals.Count, clerk.Arrivals.Count));
    });

    /// <summary>The destination sees the caller's request context.</summary>
    public static Cell Carried { get; } =
        Probe(async (app, path) => Assert.Equal([Trial.CallerTenant], (await new Trial(app).RunAsync(path)).Arrivals));

    /// <summary>A caller that repeats its request ID or message ID arrives once.</summary>
    public static Cell OncePerId { get; } = Probe(async (app, path) =>
    {
        var trial = await new Trial(app) { Id = $"{Guid.NewGuid()}" }.RunAsync(path);
        await trial.RunAsync(path);
        Assert.Equal((null, 1), (trial.Error, trial.Arrivals.Count));
    });

    /// <summary>Sending code that Mesh runs a second time arrives once.</summary>
    public static Cell OncePerSender { get; } = ArrivesOnceFromTwoRuns(hasId: false);

    /// <summary>Sending code that Mesh runs a second time arrives once if it sends with a message ID.</summary>
    public static Cell OncePerSenderWithId { get; } = ArrivesOnceFromTwoRuns(hasId: true);

    /// <summary>The token of a destination that hangs is canceled.</summary>
    public static Cell TimesOut { get; } = Probe(async (app, path) =>
    {
        var trial = new Trial(app) { Hangs = true };
        var running = trial.RunAsync(path);
        await trial.HasArrived.Task.WaitAsync(Patience);
        await app.Cluster.Settle();
        Assert.False(trial.WasCanceled.Task.IsCompleted);

        // A stream's token is canceled only after its reader has also been away for some time.
        for (var round = 0; round < 3 && !trial.WasCanceled.Task.IsCompleted; round++)
        {
            app.Clock.Advance(LongTime);
            await app.Cluster.Settle();
        }

        await Task.WhenAll(trial.WasCanceled.Task, running).WaitAsync(Patience);
        await app.AdvanceAsync(LongTime);
    });

    /// <summary>The token of a destination that hangs is canceled. If the destination ignores that, Mesh frees its place.</summary>
    public static Cell FreesItsPlace { get; } = Probe(async (app, path) =>
    {
        var release = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var trial = new Trial(app) { Hangs = true, AfterCancellation = release.Task };
        var running = trial.RunAsync(path);
        await trial.HasArrived.Task.WaitAsync(Patience);
        await app.Cluster.Settle();

        app.Clock.Advance(LongTime);
        await trial.WasCanceled.Task.WaitAsync(Patience);
        await app.Cluster.WaitUntilIdleAsync();

        await app.AdvanceAsync(LongTime);
        await running.WaitAsync(Patience);
        release.SetResult();
    });

    /// <summary>Runs the path, and asserts what the cell says; null if the check does not apply.</summary>
    public Func<PathCluster, Func<Trial, Task>, Task>? RunProbeAsync { get; private init; }

    /// <summary>Why the check does not apply, or what it fails to do; null if it applies in full.</summary>
    public string? Reason { get; private init; }

    /// <summary>The kinds that the probe has a filter refuse.</summary>
    public Enum[] Kinds { get; private init; } = [];

    public static Cell DoesNotApply(string reason) => new() { Reason = reason };

    /// <summary><c>[Authorize]</c> does not apply, so a user without the role arrives.</summary>
    public static Cell Trusted(string reason) =>
        Probe(async (app, path) => Assert.Single((await new Trial(app) { Role = "clerk" }.RunAsync(path)).Arrivals))
            .WithReason(reason);

    /// <summary>A filter sees the path as each of these kinds, and can stop it there.</summary>
    public static Cell FilteredAs(params Enum[] kinds) => new()
    {
        Kinds = kinds,
        RunProbeAsync = async (app, path) =>
        {
            Assert.Single((await new Trial(app).RunAsync(path)).Arrivals);
            foreach (var kind in kinds)
            {
                var trial = await new Trial(app) { RefusedKind = kind }.RunAsync(path);
                Assert.Equal((kind, true, 0), (kind, trial.WasFiltered, trial.Arrivals.Count));
            }
        },
    };

    /// <summary>A value just below the limit arrives. The sender of a larger value gets an error.</summary>
    public static Cell LimitedTo(int kibibytes) => Probe(async (app, path) =>
    {
        var fitting = await new Trial(app) { Text = new('x', (kibibytes * 1024) - SizeMargin) }.RunAsync(path);
        var large = await new Trial(app) { Text = new('x', (kibibytes * 1024) + 1) }.RunAsync(path);
        Assert.Equal((null, 1, 0), (fitting.Error, fitting.Arrivals.Count, large.Arrivals.Count));
        Assert.NotNull(large.Error);
    });

    /// <summary>Records what the check should do on this path, and does not do yet.</summary>
    public Cell WithKnownGap(string gap) => WithReason($"Known gap: {gap}");

    private static Cell Probe(Func<PathCluster, Func<Trial, Task>, Task> probe) => new() { RunProbeAsync = probe };

    private Cell WithReason(string reason) => this with { Reason = reason };

    private static Cell ArrivesOnceFromTwoRuns(bool hasId) => Probe(async (app, path) =>
    {
        var trial = await new Trial(app) { SenderRunsTwice = true, Id = hasId ? $"{Guid.NewGuid()}" : null }.RunAsync(path);
        await app.AdvanceAsync(RetryTime);
        for (var round = 0; round < 20 && (trial.SenderRuns < 2 || trial.Arrivals.IsEmpty); round++)
        {
            await app.AdvanceAsync(LongTime);
        }

        Assert.Equal((null, true, 1), (trial.Error, trial.SenderRuns > 1, trial.Arrivals.Count));
    });
}
