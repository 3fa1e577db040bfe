using System.Text.Json;
using System.Text.Json.Serialization;
using Mesh.Tests.Support;
using Microsoft.Extensions.Time.Testing;
using NodaTime;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests;

/// <summary>What <see cref="MeshBuilder.ConfigureJson"/> adds counts wherever values of contracts are written or read.</summary>
public sealed class OwnJsonTests(ITestOutputHelper output)
{
    private static readonly LocalDate Day = new(2026, 12, 24);
    private static readonly Duration Flight = Duration.FromMinutes(95);

    [Fact]
    public async Task TypesOfALibraryTravelAndAreStoredAndRemembered()
    {
        var clock = new FakeTimeProvider();
        await using var cluster = await MeshTestCluster.StartAsync(
            2, clock, mesh => mesh.AddService<ITrips, TripsService>().ConfigureJson(TripsJson.Configure), new() { Log = output.WriteLine });
        var anna = cluster.Get<ITrips>("anna");

        Assert.Equal(new Trip(Day, Flight), await anna.Plan(Day, Flight));
        await cluster.KillOwnerOf<ITrips>("anna");
        Assert.Equal(new Trip(Day, Flight), await anna.On(Day));

        clock.Advance(TimeSpan.FromDays(1));
        await Eventually.Async(async () => await anna.On(Day.PlusYears(1)) is not null, () => "the reminder has not moved the trip", TimeSpan.FromMinutes(1));
        Assert.Equal([Day.PlusYears(1)], await anna.Days().ToArrayAsync());
    }

    [Fact]
    public async Task WithoutItTheStartNamesWhatIsMissing()
    {
        var fault = await Assert.ThrowsAsync<MeshConfigurationException>(() =>
            MeshTestCluster.StartAsync(1, TimeProvider.System, mesh => mesh.AddService<ITrips, TripsService>()));

        Assert.Contains(" If NodaTime provides a JSON converter for the type, register that converter with mesh.ConfigureJson.", fault.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ObjectsOfATestTakeIt()
    {
        var clock = new FakeTimeProvider();
        var (state, messages) = (new FakeState<Trips>(null, TripsJson.Configure), new FakeMessages(TripsJson.Configure));
        var reminders = new FakeReminders<ITrips>(clock, TripsJson.Configure);
        var trips = new TripsService(new("anna"), state, messages, reminders);

        await trips.Plan(Day, Flight);
        await reminders.Fire("again", trips);

        Assert.Equal("""trips/anna plan {"day":"2027-12-24","flight":"1:35:00"}""", messages.ToString());
        Assert.Contains("\"plan\"", MeshContract.Describe<ITrips>(TripsJson.Configure), StringComparison.Ordinal);
    }

    [Fact]
    public async Task AGeneratedContextNeedNotHaveAllTypes()
    {
        await using var cluster = await MeshTestCluster.StartAsync(1, TimeProvider.System, mesh => mesh
            .ConfigureJson(json => json.TypeInfoResolver = PostsJson.Default)
            .ConfigureJson(json => json.Converters.Add(new JsonStringEnumConverter(JsonNamingPolicy.KebabCaseLower)))
            .AddService<IPosts, PostsService>());

        Assert.Equal(new Post("hello!", DayOfWeek.Monday), await cluster.Get<IPosts>("anna").Write(new("hello", DayOfWeek.Monday)));
    }

    [Fact]
    public async Task ADepthOfTheProgramsOwnCountsForCallsAndForStateThatAnotherNodeReads()
    {
        await using var cluster = await MeshTestCluster.StartAsync(
            2, new FakeTimeProvider(), mesh => mesh.AddService<IChains, ChainsService>().ConfigureJson(json => json.MaxDepth = 200));
        var chains = cluster.Get<IChains>("anna");
        var chain = Enumerable.Range(0, 150).Aggregate((Chain?)null, (next, _) => new() { Next = next })!;

        Assert.Equal(chain, await chains.Keep(chain));
        await cluster.KillOwnerOf<IChains>("anna");
        Assert.Equal(chain, await chains.Show());

        var fault = await Assert.ThrowsAsync<ArgumentException>(async () => await chains.Keep(Enumerable.Range(0, 100).Aggregate(chain, (next, _) => new() { Next = next })));
        Assert.StartsWith("the argument chain exceeds the maximum JSON depth of 200 levels", fault.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task WhatWouldLoseMembersIsRefused()
    {
        var fault = await Assert.ThrowsAsync<MeshConfigurationException>(() => MeshTestCluster.StartAsync(1, TimeProvider.System, mesh => mesh
            .AddService<IPosts, PostsService>()
            .ConfigureJson(json => json.ReferenceHandler = ReferenceHandler.IgnoreCycles)));

        Assert.StartsWith("ConfigureJson sets a ReferenceHandler", Assert.Single(fault.Faults), StringComparison.Ordinal);
    }
}
