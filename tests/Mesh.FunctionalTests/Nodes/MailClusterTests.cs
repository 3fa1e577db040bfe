using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.FunctionalTests.Nodes;

/// <summary>Messages and reminders between real nodes, which share an SQLite file.</summary>
public sealed class MailClusterTests : IDisposable
{
    private const int Purses = 12;

    private readonly string _directory = Directory.CreateTempSubdirectory("mesh-state-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task NothingIsLostOrDoneTwiceBetweenKeysOfAllNodes()
    {
        await using var cluster = await StartAsync(2);
        var payments = Enumerable.Range(0, 10 * Purses).Select(number => PurseOf(cluster[number % 2], number % Purses).Pay(Name((number + 5) % Purses), 1).AsTask());
        await Task.WhenAll(payments);

        await UntilAsync(cluster, sums => sums.All(sum => sum == (0, 10)));
    }

    [Fact]
    public async Task WhatWaitsWhenAllNodesStopIsDoneByTheNext()
    {
        await using (var cluster = await StartAsync(1))
        {
            foreach (var number in Enumerable.Range(0, Purses))
            {
                await PurseOf(cluster[0], number).PayLater(Name(number), 1, milliseconds: 1_500);
            }
        }

        await using var next = await StartAsync(1);
        await UntilAsync(next, sums => sums.All(sum => sum == (0, 1)));
    }

    [Fact]
    public async Task AKeyWithMailWithoutEndStillAnswersItsCallers()
    {
        await using var cluster = await StartAsync(1);
        var purse = PurseOf(cluster[0], 1);
        await purse.Spin();
        await Eventually.Async(async () => (await purse.Show()).Spins > 10, () => "no mail", Patience);

        for (var call = 0; call < 20; call++)
        {
            await purse.Receive(1);
        }

        var before = (await purse.Show()).Spins;
        await Eventually.Async(async () => (await purse.Show()).Spins > before, () => "no mail any more", Patience);
    }

    [Fact]
    public async Task WhatAMessageHasCalledTakesEffectOnceHoweverOftenItRuns()
    {
        await using var cluster = await StartAsync(2);
        await PurseOf(cluster[0], 0).SendOrder(to: Name(1), from: Name(2));

        await Eventually.Async(async () => (await PurseOf(cluster[1], 1).Show()).Received == 1, () => "not ordered", Patience);
        Assert.True(PurseService.Orders[Name(1)] > 1, "it did not fail");
        Assert.Equal(1, (await PurseOf(cluster[1], 2).Show()).Received);
    }

    [Fact]
    public async Task ADeliveryIsInTheTraceOfTheRequestThatHasSentTheMessage()
    {
        var (spans, trace) = (new ConcurrentQueue<Activity>(), ActivityTraceId.CreateRandom());
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == MeshTraces.SourceName,
            Sample = (ref ActivityCreationOptions<ActivityContext> span) => // it hears the nodes of other tests, too
                span.Parent.TraceId == trace ? ActivitySamplingResult.AllDataAndRecorded : ActivitySamplingResult.None,
            ActivityStopped = spans.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        await using var cluster = await StartAsync(2);
        using var caller = new Activity("caller").SetParentId(trace, ActivitySpanId.CreateRandom(), ActivityTraceFlags.Recorded);

        caller.Start();
        await PurseOf(cluster[0], 3).Pay(Name(4), 1);
        caller.Stop();

        await Eventually.Async(() => Of("process purse").Length > 0 && Of("run purse").Length > 0, () => "no span", Patience);
        Assert.Equal(Assert.Single(Of("run purse")).SpanId, Assert.Single(Of("process purse")).ParentSpanId);

        Activity[] Of(string name) => [.. spans.Where(span => span.TraceId == caller.TraceId && span.DisplayName == name)];
    }

    private static async Task UntilAsync(TestCluster cluster, Func<(int Cents, int Received)[], bool> condition)
    {
        (int, int)[] sums = [];
        await Eventually.Async(
            async () => condition(sums = await Task.WhenAll(Enumerable.Range(0, Purses).Select(async number =>
            {
                var purse = await PurseOf(cluster[0], number).Show();
                return (purse.Cents, purse.Received);
            }))),
            () => string.Join(' ', sums),
            Patience);
    }

    private Task<TestCluster> StartAsync(int nodes) =>
        TestCluster.StartAsync(nodes, mesh => mesh.AddService<IPurse, PurseService>(), $"mesh.state.directory = \"{_directory.EscapeForHocon()}\"");

    private static IPurse PurseOf(TestNode node, int number) => node.Services.GetRequiredService<IMesh>().Get<IPurse>(Name(number));

    private static string Name(int number) => number.ToString(CultureInfo.InvariantCulture);

    [MeshService("purse")]
    public interface IPurse
    {
        ValueTask Pay(string to, int cents);

        ValueTask PayLater(string to, int cents, int milliseconds);

        ValueTask Receive(int cents);

        ValueTask Spin();

        ValueTask SendOrder(string to, string from);

        ValueTask Order(string from);

        [ReadOnly]
        ValueTask<Purse> Show();
    }

    public sealed record Purse
    {
        public int Cents { get; init; }

        public int Received { get; init; }

        public int Spins { get; init; }
    }

    internal sealed class PurseService(MeshKey key, IState<Purse> state, IMessages messages, IReminders<IPurse> reminders, IMesh mesh) : IPurse
    {
        /// <summary>How often each key has run <see cref="Order"/>.</summary>
        public static ConcurrentDictionary<string, int> Orders { get; } = new();

        public ValueTask Spin()
        {
            state.Value = state.Value with { Spins = state.Value.Spins + 1 };
            messages.To<IPurse>(key.Value).Send(purse => purse.Spin());
            return default;
        }

        public ValueTask SendOrder(string to, string from)
        {
            messages.To<IPurse>(to).Send(purse => purse.Order(from));
            return default;
        }

        public async ValueTask Order(string from)
        {
            await mesh.Get<IPurse>(from).Receive(1);
            if (Orders.AddOrUpdate(key.Value, 1, (_, runs) => runs + 1) == 1)
            {
                throw new TimeoutException("as asked");
            }

            await Receive(1);
        }

        public ValueTask Pay(string to, int cents)
        {
            state.Value = state.Value with { Cents = state.Value.Cents - cents };
            messages.To<IPurse>(to).Send(purse => purse.Receive(cents));
            return default;
        }

        public ValueTask PayLater(string to, int cents, int milliseconds)
        {
            reminders.Set("pay", TimeSpan.FromMilliseconds(milliseconds), purse => purse.Pay(to, cents));
            return default;
        }

        public ValueTask Receive(int cents)
        {
            state.Value = state.Value with { Cents = state.Value.Cents + cents, Received = state.Value.Received + 1 };
            return default;
        }

        public ValueTask<Purse> Show() => new(state.Value);
    }
}
