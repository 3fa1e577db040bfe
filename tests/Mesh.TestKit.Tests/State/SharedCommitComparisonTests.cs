using System.Collections.Immutable;
using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests;

/// <summary>Seeded random calls must give the same replies and the same stored data with and without shared commits.</summary>
public sealed class SharedCommitComparisonTests(ITestOutputHelper output, PostgresServer postgres) : IClassFixture<PostgresServer>
{
    private const int Rounds = 12;
    private const int CallsPerRound = 24;

    /// <summary>While the key is held and has due work, the test's clock can wait for a second of real time after each timer.</summary>
    private const string Deadlines = "mesh.requests { default-deadline = 1m, max-deadline = 1m }";

    private static readonly int Seed = int.TryParse(Environment.GetEnvironmentVariable("MESH_PROPERTY_SEED"), out var seed) ? seed : 73;
    private static readonly TimeSpan HoldTime = TimeSpan.FromSeconds(1);
    private static readonly string[] Tenants = ["red", "red", "red", "red", "blue", "blue", "blue", "gray"];

    public enum Step
    {
        Append,
        Look,
        SetEntry,
        RemoveEntry,
        ClearEntries,
        CountEntries,
        ReadRange,
        SetReminder,
        CancelReminder,
        SetTimer,
        CancelTimer,
        Send,
        Subscribe,
        Unsubscribe,
        Publish,
        CallOther,
        ReadSelf,
        Query,
        Refuse,
        Throw,
        Clear,
        DeleteKey,
        ExceedLimit,
    }

    [MeshService("ledger")]
    public interface ILedger
    {
        ValueTask Hold(DateTimeOffset until);

        ValueTask<Result> Run(Step[] steps, int number);

        ValueTask Fire(int number);

        [On<Posted>(ByRequest = true)]
        ValueTask Hear(MeshEvent<Posted> posted);

        [ReadOnly]
        ValueTask<string> Show();
    }

    [MeshService("journal")]
    public interface IJournal
    {
        ValueTask Write(string line);

        [ReadOnly]
        ValueTask<string> Show();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task RandomCalls_Memory_MatchSeparateCommits(bool isMutable) => CompareAsync(isMutable, _ => "");

    [Fact]
    public async Task RandomCalls_Sqlite_MatchSeparateCommits()
    {
        var directory = Directory.CreateTempSubdirectory("mesh-shared-");
        await CompareAsync(isMutable: true, name => $"mesh.state.directory = \"\"\"{directory.CreateSubdirectory(name).FullName}\"\"\"");
        directory.Delete(recursive: true);
    }

    [PostgresFact]
    public Task RandomCalls_Postgres_MatchSeparateCommits() =>
        CompareAsync(isMutable: false, _ => $"mesh.state.postgres = \"\"\"{postgres.ConnectionTo("public")}\"\"\"", sharesStore: true);

    /// <summary>A batch accepts an oversized state if a later call removes it, so no round has both kinds of step.</summary>
    private static Step NextStep(Random random, int round) => random.Next(30) switch
    {
        0 when round % 4 == 3 => Step.ExceedLimit,
        0 or 1 when round % 4 != 3 => random.Next(2) == 0 ? Step.Clear : Step.DeleteKey,
        < 6 => Step.Append,
        < 9 => Step.SetEntry,
        _ => (Step)random.Next((int)Step.Clear),
    };

    private static async Task<string> DescribeAsync(ValueTask<Result> call)
    {
        try
        {
            var result = await call;
            return $"{result.Text} [{string.Join(',', result.Numbers)}]";
        }
        catch (MeshException exception)
        {
            return exception.Code;
        }
    }

    private static long CountSharingCalls(MeshTestCluster cluster) =>
        cluster.Nodes.Sum(node => node.Services.GetRequiredService<StoreHealth>().Commits.SharingCalls.Sum(service => service.Value));

    private async Task CompareAsync(bool isMutable, Func<string, string> getHocon, bool sharesStore = false)
    {
        var (expected, notShared) = await RunAsync(isMutable, SharedCommits.Off, getHocon("off"), key: "a");
        var (actual, shared) =
            await RunAsync(isMutable, isMutable ? SharedCommits.On : SharedCommits.Auto, getHocon("on"), key: sharesStore ? "b" : "a");

        output.WriteLine($"{shared} calls have shared a commit.");
        Assert.All(expected.Zip(actual), pair => Assert.True(pair.First == pair.Second, $"off: {pair.First}\non:  {pair.Second}"));
        Assert.DoesNotContain(actual, line => line.Contains("stale", StringComparison.Ordinal));
        Assert.Equal((0, true), (notShared, shared > Rounds));
    }

    private async Task<(List<string> Lines, long SharingCalls)> RunAsync(bool isMutable, SharedCommits setting, string hocon, string key)
    {
        var (clock, random, lines) = (new FakeTimeProvider(), new Random(Seed), new List<string>());
        await using var cluster = await MeshTestCluster.StartAsync(nodes: 2, clock, AddServices, new()
        {
            Hocon = $"{Deadlines}\nmesh.service-defaults.max-queue-wait = off\n{hocon}",
            Timeout = TimeSpan.FromMinutes(1),
            Log = output.WriteLine,
        });
        var ledger = cluster.Get<ILedger>(key);
        await ledger.Fire(0); // activates the key
        var queue = new KeyQueue(cluster, "ledger", key);
        for (var round = 0; round < Rounds; round++)
        {
            var hold = queue.Hold(() => ledger.Hold(clock.GetUtcNow() + HoldTime).AsTask());
            var (calls, ids) = (new List<(string Name, Task<string> Answer)>(), new HashSet<string>());
            for (var index = 0; index < CallsPerRound; index++)
            {
                // An ID of an earlier round comes with the same arguments or with others, and from any tenant.
                var id = random.Next(6) == 0 ? $"id-{random.Next(Rounds)}" : null;
                id = id is not null && ids.Add(id) ? id : null;
                Step[] steps = id is null
                    ? [.. Enumerable.Range(0, random.Next(1, 4)).Select(_ => NextStep(random, round))]
                    : [Step.Append];
                var (number, tenant) = (random.Next(id is null ? 12 : 2), Tenants[random.Next(Tenants.Length)]);
                var proxy = cluster.WithContext(new Tenant(tenant)).Get<ILedger>(key, new() { RequestId = id });
                var answer = queue.Add(() => DescribeAsync(proxy.Run(steps, number)));
                calls.Add(($"{round}.{index} {tenant} {id} {string.Join('+', steps)} {number}", answer));
            }

            lines.Add($"while held: {await ledger.Show()}");
            clock.Advance(HoldTime);
            await hold;
            foreach (var (name, answer) in calls)
            {
                lines.Add($"{name}: {await answer}");
            }

            await RecordAsync();
        }

        var sharingCalls = CountSharingCalls(cluster);
        await cluster.KillOwnerOf<ILedger>(key);
        await RecordAsync();
        foreach (var minutes in (int[])[1, 120]) // the remaining reminders run, and then the key expires
        {
            clock.Advance(TimeSpan.FromMinutes(minutes));
            await RecordAsync();
        }

        return (lines, sharingCalls);

        async Task RecordAsync()
        {
            await cluster.Settle();
            lines.Add(await ledger.Show());
            foreach (var journal in (string[])["sent", "called", "heard"])
            {
                lines.Add($"{journal}: {await cluster.Get<IJournal>($"{key}/{journal}").Show()}");
            }
        }

        void AddServices(MeshBuilder mesh)
        {
            mesh.AddContext<Tenant>().AddFilter<TenantFilter>().AddService<IJournal, Journal>();
            _ = isMutable ? mesh.AddService<ILedger, MutableLedger>(Configure) : mesh.AddService<ILedger, ImmutableLedger>(Configure);
        }

        void Configure(ServiceSettings settings) => (settings.SharedCommits, settings.ExpireAfter) = (setting, TimeSpan.FromHours(1));
    }

    public sealed record Result(string Text, IReadOnlyList<int> Numbers);

    public sealed record Posted(int Number);

    public sealed record Tenant(string Name);

    internal sealed class TenantFilter(IMeshContext<Tenant> tenant) : IMeshFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) =>
            tenant.TryGetValue(out var value) && value.Name == "gray" ? throw MeshException.Forbidden("No access.") : next(call);
    }

    internal sealed record Lines
    {
        public string Text { get; init; } = "";
    }

    internal sealed class Journal(IState<Lines> state, IMeshContext<Tenant> tenant) : IJournal
    {
        public ValueTask Write(string line)
        {
            state.Value = new() { Text = $"{state.Value.Text} {line}{(tenant.TryGetValue(out var value) ? value.Name : "")}" };
            return default;
        }

        public ValueTask<string> Show() => new(state.Value.Text);
    }

    internal sealed record ImmutableBook
    {
        public ImmutableList<int> Numbers { get; init; } = [];

        public string Padding { get; init; } = "";

        [Indexed]
        public int Count => Numbers.Count;
    }

    internal sealed class MutableBook
    {
        public List<int> Numbers { get; set; } = [];

        public string Padding { get; set; } = "";

        [Indexed]
        public int Count => Numbers.Count;
    }

    internal sealed class CachedCount
    {
        public int Value { get; set; }
    }

    internal abstract class Ledger<TBook>(
        IState<TBook> state, IStateMap<int, int> entries, IReminders<ILedger> reminders, ITimers<ILedger> timers, IMessages messages,
        IEvents events, IMesh mesh, IMeshContext<Tenant> tenant, MeshKey key, TimeProvider clock) : ILedger
        where TBook : class, new()
    {
        protected IState<TBook> State => state;

        protected abstract IReadOnlyList<int> Numbers { get; }

        public async ValueTask Hold(DateTimeOffset until)
        {
            await KeyQueue.DelayUntil(clock, until);
            entries.Set(-1, clock.GetUtcNow().Second);
        }

        public virtual async ValueTask<Result> Run(Step[] steps, int number)
        {
            var text = tenant.TryGetValue(out var value) ? value.Name : "";
            foreach (var step in steps)
            {
                text += $" {await ReadAsync(step, number) ?? Change(step, number)}";
            }

            return new(text, Numbers);
        }

        public ValueTask Fire(int number)
        {
            entries.Set(number, number);
            return default;
        }

        public ValueTask Hear(MeshEvent<Posted> posted)
        {
            Send("heard", posted.Value.Number);
            return default;
        }

        public async ValueTask<string> Show() =>
            $"[{string.Join(',', Numbers)}] {await ListAsync(entries.Entries())} {string.Join(',', reminders.All.Keys.Order())}";

        protected abstract void Append(int number, int padding);

        protected abstract MeshQuery<TBook> WhereCountIs(MeshQuery<TBook> query, int count);

        private static async Task<string> ListAsync(IAsyncEnumerable<KeyValuePair<int, int>> found) =>
            string.Join("", await found.ToArrayAsync());

        private async Task<object?> ReadAsync(Step step, int number)
        {
            switch (step)
            {
                case Step.Look:
                    return await entries.GetAsync(number);
                case Step.CountEntries:
                    return await entries.CountAsync();
                case Step.ReadRange:
                    return await ListAsync(entries.Entries(descending: number % 2 == 0, limit: number));
                case Step.CallOther:
                    await mesh.Get<IJournal>($"{key.Value}/called").Write($"{Numbers.Count}");
                    return "";
                case Step.ReadSelf:
                    return await mesh.Get<ILedger>(key.Value).Show();
                case Step.Query:
                    return await WhereCountIs(mesh.Query<ILedger, TBook>().WithKeyPrefix(key.Value), Numbers.Count).CountAsync();
                default:
                    return null;
            }
        }

        private string Change(Step step, int number)
        {
            var (name, delay) = ($"n{number % 3}", HoldTime * (0.5 + number));
            Action change = step switch
            {
                Step.Append => () => Append(number, padding: 0),
                Step.ExceedLimit => () => Append(number, padding: 2_000_000),
                Step.SetEntry => () => entries.Set(number, Numbers.Count),
                Step.RemoveEntry => () => entries.Remove(number),
                Step.ClearEntries => entries.Clear,
                Step.SetReminder => () => reminders.Set(name, delay, self => self.Fire(100 + number)),
                Step.CancelReminder => () => reminders.Cancel(name),
                Step.SetTimer => () => timers.Once(name, delay, self => self.Fire(200 + number)),
                Step.CancelTimer => () => timers.Cancel(name),
                Step.Send => () => Send("sent", number),
                Step.Subscribe => () => events.Subscribe<Posted>(key.Value),
                Step.Unsubscribe => () => events.Unsubscribe<Posted>(key.Value),
                Step.Publish => () => events.Publish(new Posted(number)),
                Step.Clear => state.Clear,
                Step.DeleteKey => state.DeleteKey,
                Step.Refuse => throw MeshException.Refused("as-asked", "The test has asked for a refusal."),
                _ => throw new TimeoutException("The test has asked for an exception."),
            };
            change();
            return string.Join(',', reminders.All.Keys.Order());
        }

        private void Send(string journal, int number)
        {
            var line = $"{number}";
            messages.To<IJournal>($"{key.Value}/{journal}").Send(other => other.Write(line));
        }
    }

    internal sealed class ImmutableLedger(
        IState<ImmutableBook> state, IStateMap<int, int> entries, IReminders<ILedger> reminders, ITimers<ILedger> timers, IMessages messages,
        IEvents events, IMesh mesh, IMeshContext<Tenant> tenant, MeshKey key, TimeProvider clock)
        : Ledger<ImmutableBook>(state, entries, reminders, timers, messages, events, mesh, tenant, key, clock)
    {
        protected override IReadOnlyList<int> Numbers => State.Value.Numbers;

        protected override void Append(int number, int padding) =>
            State.Value = new() { Numbers = State.Value.Numbers.Add(number), Padding = State.Value.Padding + new string('x', padding) };

        protected override MeshQuery<ImmutableBook> WhereCountIs(MeshQuery<ImmutableBook> query, int count) =>
            query.Where(book => book.Count == count);
    }

    /// <summary>Its replies refer to the list in its state, and its live object must always agree with its state.</summary>
    internal sealed class MutableLedger(
        IState<MutableBook> state, IStateMap<int, int> entries, IReminders<ILedger> reminders, ITimers<ILedger> timers, IMessages messages,
        IEvents events, IMesh mesh, IMeshContext<Tenant> tenant, MeshKey key, TimeProvider clock, ILocal<CachedCount> cache)
        : Ledger<MutableBook>(state, entries, reminders, timers, messages, events, mesh, tenant, key, clock)
    {
        protected override IReadOnlyList<int> Numbers => State.Value.Numbers;

        public override async ValueTask<Result> Run(Step[] steps, int number)
        {
            var cached = cache.GetOrCreate(() => new() { Value = Numbers.Count });
            if (cached.Value != Numbers.Count)
            {
                return new("stale", []);
            }

            var result = await base.Run(steps, number);
            cached.Value = Numbers.Count;
            return result;
        }

        protected override void Append(int number, int padding)
        {
            State.Value.Numbers.Add(number);
            State.Value.Padding += new string('x', padding);
        }

        protected override MeshQuery<MutableBook> WhereCountIs(MeshQuery<MutableBook> query, int count) =>
            query.Where(book => book.Count == count);
    }
}
