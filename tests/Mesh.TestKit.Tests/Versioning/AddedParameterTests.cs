using Akka.Actor;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Versioning;

/// <summary>Callers that know more parameters than the node that runs the method.</summary>
public sealed class AddedParameterTests(ITestOutputHelper output) : IAsyncLifetime
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly ObservedCluster _test = new(output);

    [MeshService("files")]
    public interface IOldFiles
    {
        ValueTask Purge(string path);

        [ReadOnly]
        IAsyncEnumerable<string> List();
    }

    [MeshService("files")]
    public interface IFiles
    {
        ValueTask Purge(string path, bool dryRun = false, int? limit = 10);

        ValueTask Remind(bool dryRun);

        [ReadOnly]
        IAsyncEnumerable<string> List(bool hidden = false);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _test.StopAsync();

    [Fact]
    public async Task Call_NewArgumentDiffersFromItsDefault_IsRejected()
    {
        await _test.StartAsync(mesh => mesh.AddService<IOldFiles, OldFiles>());
        var files = _test.Cluster.Get<IFiles>("a");

        await AssertRejectedAsync("'dryRun'", () => files.Purge("call", dryRun: true).AsTask());
        await AssertRejectedAsync("'limit'", () => files.Purge("call", limit: null).AsTask());
        await AssertRejectedAsync("'hidden'", () => files.List(hidden: true).ToListAsync().AsTask());

        Assert.Empty(_test.Calls.Received);
    }

    [Fact]
    public async Task Route_NewArgumentDiffersFromItsDefault_WaitsForTheNewVersion()
    {
        await _test.StartAsync(mesh => mesh.AddService<IOldFiles, OldFiles>()
            .AddRoute<IFiles, IFiles>(route => route.On<bool>(_ => "a").Call((files, dryRun) => files.Purge("route", dryRun))));
        var route = _test.Cluster.GetRoute<IFiles>();

        await route.Ask<object>(false, Minute);
        var answers = Task.WhenAll(route.Ask<object>(true), route.Ask<object>(false));
        await _test.AdvanceUntilAsync(() => _test.HasLogged("Routed call is retried", "UnknownMethod", "'dryRun'"), TimeSpan.FromSeconds(1));
        await _test.RedeployAsync(mesh => mesh.AddService<IFiles, Files>());
        await _test.AdvanceUntilAsync(() => answers.IsCompleted, TimeSpan.FromSeconds(1));

        await answers;
        Assert.Equal(["old route", "dry route", "new route"], _test.Calls.Received);
    }

    [Fact]
    public async Task Work_NewArgumentsHaveTheirDefaults_RunsOnTheOldVersion()
    {
        await StartAndSendAsync(dryRun: false);

        await _test.Cluster.Get<IFiles>("a").Purge("call");
        await _test.AdvanceUntilAsync(() => _test.Calls.Received.Count == 5, Minute);

        Assert.Equal(["old call", "old delayed", "old job", "old message", "old reminder"], _test.Calls.Received.Order(StringComparer.Ordinal));
        Assert.Equal(["file"], await _test.Cluster.Get<IFiles>("a").List().ToListAsync());
    }

    [Fact]
    public async Task StoredWork_NewArgumentDiffersFromItsDefault_WaitsForTheNewVersion()
    {
        await StartAndSendAsync(dryRun: true);

        await _test.AdvanceUntilAsync(() => _test.Alarms.Any(alarm => alarm.Kind == "calls-incompatible"), Minute);
        Assert.Empty(_test.Calls.Received);
        await _test.RedeployAsync(mesh => mesh.AddService<IFiles, Files>());
        await _test.AdvanceUntilAsync(() => _test.Calls.Received.Count == 4, Minute);

        Assert.Equal(["dry delayed", "dry job", "dry message", "dry reminder"], _test.Calls.Received.Order(StringComparer.Ordinal));
    }

    private static async Task AssertRejectedAsync(string argument, Func<Task> call)
    {
        var error = await Assert.ThrowsAsync<MeshException>(call);
        Assert.Equal((Outcome.Rejected, Reason.UnknownMethod), (error.Outcome, error.Reason));
        Assert.Contains(argument, error.Message, StringComparison.Ordinal);
    }

    /// <summary>Sets a reminder with the new version, and then sends work to the old version.</summary>
    private async Task StartAndSendAsync(bool dryRun)
    {
        await _test.StartAsync(mesh => mesh.AddService<IFiles, Files>());
        await _test.Cluster.Get<IFiles>("a").Remind(dryRun);
        await _test.RedeployAsync(mesh => mesh.AddService<IOldFiles, OldFiles>());
        await _test.Cluster.SendAsync(messages =>
        {
            messages.To<IFiles>("b").Send(files => files.Purge("message", dryRun));
            messages.To<IFiles>("c").SendAfter(Minute, files => files.Purge("delayed", dryRun));
            messages.Enqueue<IFiles>(files => files.Purge("job", dryRun));
        });
    }

    internal sealed class OldFiles(IReminders<IOldFiles> reminders, Calls calls) : IOldFiles
    {
        public ValueTask Purge(string path)
        {
            reminders.Cancel("other");
            return calls.Record($"old {path}");
        }

        public IAsyncEnumerable<string> List() => AsyncEnumerable.Repeat("file", 1);
    }

    internal sealed class Files(IReminders<IFiles> reminders, Calls calls) : IFiles
    {
        public ValueTask Purge(string path, bool dryRun, int? limit) => calls.Record($"{(dryRun ? "dry" : "new")} {path}");

        public ValueTask Remind(bool dryRun)
        {
            reminders.Set("purge", Minute, files => files.Purge("reminder", dryRun));
            return default;
        }

        public IAsyncEnumerable<string> List(bool hidden) => AsyncEnumerable.Empty<string>();
    }
}
