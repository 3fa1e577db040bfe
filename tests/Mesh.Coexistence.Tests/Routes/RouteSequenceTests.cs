using System.Collections.Immutable;
using Akka.Actor;
using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.TypedServices;
using Microsoft.Extensions.Time.Testing;
using static Mesh.Coexistence.Tests.Routes.RouteStopTests;

namespace Mesh.Coexistence.Tests.Routes;

/// <summary>The waiting messages of a stored key travel together, and share a commit.</summary>
public sealed class RouteSequenceTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    [MeshService("tally")]
    public interface ITally
    {
        ValueTask<int> Add(int number);

        [ReadOnly]
        ValueTask<ImmutableList<int>> Read();
    }

    [Theory]
    [InlineData(SharedCommits.Auto, true)]
    [InlineData(SharedCommits.Off, false)]
    public async Task Route_OneKeyIsFlooded_SharesCommitsIfTheServiceAllowsIt(SharedCommits setting, bool shares)
    {
        await using var cluster = await StartAsync(setting);
        var route = cluster.GetRoute<Tally>();

        var answers = await Task.WhenAll(Enumerable.Range(0, 1_000).Select(number => route.Ask<int>(new Append("a", number), Patience)));

        Assert.Equal(Enumerable.Range(1, 1_000), answers);
        Assert.Equal(shares, cluster.Nodes.Sum(node => node.Commits) < 500);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Route_FloodHasFailuresReadsAndLongerDelegatesAndItsOwnerIsKilled_EachMessageHasItsOwnAnswerInOrder(int seed)
    {
        await using var cluster = await StartAsync(SharedCommits.Auto, nodes: 3);
        var (route, random, expected) = (cluster.GetRoute<Tally>(), new Random(seed), new List<int>());
        var asks = new List<(Task<object> Answer, object Expected)>();
        for (var number = 0; number < 2_000; number++)
        {
            (object Message, object Answer, int[] Added) next = random.Next(200) switch
            {
                0 => (new Append("a", -1), Outcome.Refused, []),
                1 => (new Append("a", -2), Outcome.HandlerFailed, []),
                2 => (new Read("a"), expected.Count, []),
                3 => (new Twice("a"), expected.Count + 2, [0, expected.Count + 1]),
                _ => (new Append("a", number), expected.Count + 1, [number]),
            };
            asks.Add((route.Ask(next.Message, Patience), next.Answer));
            expected.AddRange(next.Added);
        }

        await asks[10].Answer.ContinueWith(_ => cluster.KillOwnerOf<ITally>("a"), TaskScheduler.Default).Unwrap();

        foreach (var (answer, wanted) in asks)
        {
            var failure = await Record.ExceptionAsync(() => answer);
            var actual = failure is null ? await answer : Assert.IsType<MeshException>(failure).Outcome;
            Assert.Equal(wanted, actual is ImmutableList<int> read ? read.Count : actual);
        }

        Assert.Equal(expected, await cluster.Get<ITally>("a").Read());
    }

    [Fact]
    public async Task Sequence_FromAnHttpCaller_IsAnUnknownMethod()
    {
        await using var cluster = await StartAsync(SharedCommits.Auto);
        var payload = CallSequence.ToPayload([TypedCall.ToPayload("add", """{"number":1}"""u8)]);

        var result = await cluster.Client.SendAsync("tally", "a", payload, new() { IsExternal = true });

        Assert.Equal(Reason.UnknownMethod, result.Reason);
    }

    [Fact]
    public async Task Reset_DuringAFlood_AnswersEveryMessageAndLeavesNoState()
    {
        await using var cluster = await StartAsync(SharedCommits.Auto);
        var route = cluster.GetRoute<Tally>();
        var answers = Enumerable.Range(0, 5_000).Select(number => route.Ask<int>(new Append("a", number))).ToList();

        await cluster.ResetAsync();

        await Record.ExceptionAsync(() => Task.WhenAll(answers).WaitAsync(Patience));
        Assert.All(answers, answer => Assert.True(answer.IsCompleted));
        Assert.Equal(1, await route.Ask<int>(new Append("a", 1), Patience));
    }

    private static Task<MeshTestCluster> StartAsync(SharedCommits setting, int nodes = 1) => MeshTestCluster.StartAsync(
        nodes,
        new FakeTimeProvider(),
        mesh => mesh.AddService<ITally, Tally>(tally => tally.SharedCommits = setting).AddRoute<Tally, ITally>(route => route
            .On<Append>(m => m.Key).Call((tally, m) => tally.Add(m.Number))
            .On<Read>(m => m.Key).Call((tally, _) => tally.Read())
            .On<Twice>(m => m.Key).Call(async (tally, _) => await tally.Add(await tally.Add(0)))),
        new() { Timeout = Patience });

    /// <summary>Changes its state before it fails, so a failed call that is not discarded shows.</summary>
    public sealed class Tally(IState<Entries> state) : ITally
    {
        public ValueTask<int> Add(int number)
        {
            state.Value = new() { All = state.Value.All.Add(number) };
            return number switch
            {
                -1 => throw MeshException.Refused("negative", "The number is negative."),
                -2 => throw new InvalidOperationException("The tally is broken."),
                _ => new(state.Value.All.Count),
            };
        }

        public ValueTask<ImmutableList<int>> Read() => new(state.Value.All);
    }
}
