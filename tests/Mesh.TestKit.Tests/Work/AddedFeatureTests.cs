using System.Collections.Concurrent;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Work;

/// <summary>This file adds a constructor parameter with its own commit behavior, <see cref="IAuditTrail"/>, by registering one feature.</summary>
public sealed class AddedFeatureTests(ITestOutputHelper output)
{
    private readonly ConcurrentQueue<string> _steps = new();
    private readonly TaskCompletionSource _mayComplete = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public interface IAuditTrail
    {
        void Add(string entry);
    }

    [MeshService("audited")]
    public interface IAudited
    {
        ValueTask Write(string entry);

        ValueTask WriteLater(string[] entries);

        [ReadOnly]
        ValueTask<string?> Read();
    }

    [Theory]
    [InlineData("stored", true, "prepare validate apply end:True join complete:Committed committed")]
    [InlineData("only-audited", false, "prepare validate apply end:True join complete:Committed committed")]
    [InlineData("method-fails", false, "end:False")]
    [InlineData("prepare-fails", false, "prepare end:False")]
    [InlineData("validate-fails", false, "prepare validate end:False")]
    [InlineData("join-fails", false, "prepare validate apply end:True join complete:Refused")]
    [InlineData("store-refuses", false, "prepare validate apply end:True join complete:Refused")]
    [InlineData("cannot-serialize", false, "prepare validate apply end:True complete:")]
    public async Task Call_WithAnAddedFeature_RunsItsStepsAndStoresAllOrNothing(string entry, bool isStateStored, string steps)
    {
        await using var cluster = await StartAsync();
        var key = cluster.Get<IAudited>("a");

        var exception = await Record.ExceptionAsync(async () => await key.Write(entry));

        Assert.Equal(steps, string.Join(' ', _steps));
        Assert.Equal(steps.EndsWith(" committed", StringComparison.Ordinal), exception is null);
        Assert.Equal(isStateStored ? entry : null, await key.Read());
    }

    [Fact]
    public async Task Messages_EachEnlistsAParticipant_HaveSeparateCommits()
    {
        await using var cluster = await StartAsync();

        await cluster.Get<IAudited>("a").WriteLater(["first", "second"]);
        await cluster.Settle();

        const string OneCommit = "prepare validate apply end:True join complete:Committed committed";
        Assert.Equal($"{OneCommit} {OneCommit}", string.Join(' ', _steps));
    }

    [Fact]
    public async Task Settle_TurnContinuesAfterItsCommit_NamesTheKey()
    {
        var log = new ConcurrentQueue<string>();
        await using var cluster = await StartAsync(log: log.Enqueue);
        try
        {
            await cluster.Get<IAudited>("a").WriteLater(["complete-waits"]);
            await cluster.Settle();

            Assert.Empty(cluster.Database.Tables.AllMail);
            Assert.Contains(log, line => Mentions.Has(line, "after a commit", "audited/b"));
        }
        finally
        {
            _mayComplete.SetResult();
        }
    }

    [Fact]
    public async Task Start_FeatureNeedsAStoreButTheNodeHasNone_Fails()
    {
        var exception = await Assert.ThrowsAsync<MeshConfigurationException>(() => StartAsync("mesh.state.store = memory"));

        Assert.Contains("state store", exception.Message, StringComparison.Ordinal);
    }

    private Task<MeshTestCluster> StartAsync(string hocon = "", Action<string>? log = null) => MeshTestCluster.StartAsync(
        nodes: 1,
        new FakeTimeProvider(),
        mesh => mesh.AddService<IAudited, AuditedService>().AddFeature(new AuditFeature(_steps, _mayComplete.Task)),
        new() { Hocon = hocon, Services = services => services.AddScoped<Auditor>(), Log = log ?? output.WriteLine });

    public sealed record Entry
    {
        public string? Text { get; init; }

        public double Number { get; init; }
    }

    /// <summary>A dependency of the service, so that the container has to supply the new parameter.</summary>
    public sealed class Auditor(IAuditTrail trail)
    {
        public IAuditTrail Trail => trail;
    }

    public sealed class AuditedService(IState<Entry> state, IMessages messages, IAuditTrail trail, Auditor auditor) : IAudited
    {
        public ValueTask Write(string entry)
        {
            Assert.Same(trail, auditor.Trail);
            trail.Add(entry);
            if (entry != "only-audited")
            {
                state.Value = new()
                {
                    Text = entry == "store-refuses" ? new('x', 2_000_000) : entry,
                    Number = entry == "cannot-serialize" ? double.NaN : 0,
                };
            }

            return entry == "method-fails" ? throw new TimeoutException() : default;
        }

        public ValueTask WriteLater(string[] entries)
        {
            Array.ForEach(entries, entry => messages.To<IAudited>("b").Send(receiver => receiver.Write(entry)));
            return default;
        }

        public ValueTask<string?> Read() => new(state.Value.Text);
    }

    private sealed class AuditFeature(ConcurrentQueue<string> steps, Task mayComplete) : IKeyFeature
    {
        public IEnumerable<ParameterBinding> Bindings =>
        [
            new(
                typeof(IAuditTrail),
                ServiceNeeds.CommitParticipants,
                _ => (in call) => call.Work.GetPart(work => new AuditPart(work, steps, mayComplete))),
        ];
    }

    private sealed class AuditPart(UnitOfWork work, ConcurrentQueue<string> steps, Task mayComplete)
        : WorkPart, IAuditTrail, ICommitParticipant
    {
        private string? _entry;

        public void Add(string entry)
        {
            work.OnCommitted(() => Step("committed"));
            _entry = entry;
        }

        public override async ValueTask PrepareAsync(CancellationToken cancellationToken)
        {
            await Task.Yield();
            Step("prepare");
        }

        public override void Validate() => Step("validate");

        public override void Apply()
        {
            Step("apply");
            if (_entry is not null)
            {
                work.Target.Enlist(this);
            }
        }

        public override ValueTask EndAsync(bool wasAccepted)
        {
            Step($"end:{wasAccepted}");
            return default;
        }

        public ValueTask<KeyCommit> JoinAsync(KeyCommit commit, CancellationToken cancellationToken)
        {
            Step("join");
            return new(commit);
        }

        public ValueTask CompleteAsync(CommitOutcome? outcome)
        {
            Step($"complete:{outcome}");
            return _entry == "complete-waits" ? new(mayComplete) : default;
        }

        private void Step(string name)
        {
            if (_entry is not null)
            {
                steps.Enqueue(name);
            }

            if (_entry == $"{name}-fails")
            {
                throw new TimeoutException();
            }
        }
    }
}
