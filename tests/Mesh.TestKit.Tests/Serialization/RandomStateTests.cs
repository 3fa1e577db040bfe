using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Time.Testing;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests;

/// <summary>State of all kinds, whatever it holds, comes back as it was when its node is killed.</summary>
public sealed class RandomStateTests(ITestOutputHelper output)
{
    private const int Keys = 150;

    [Fact]
    public async Task WhateverIsStoredComesBackFromAKilledNode()
    {
        await using var cluster = await MeshTestCluster.StartAsync(
            nodes: 3,
            new FakeTimeProvider(),
            mesh => mesh.AddService<IRecords, Keeper<Customer>>().AddService<IObjects, Keeper<Basis>>(),
            new() { Log = output.WriteLine });
        for (var seed = 0; seed < Keys; seed++)
        {
            await cluster.Get<IRecords>($"{seed}").Keep(seed);
            await cluster.Get<IObjects>($"{seed}").Keep(seed);
        }

        await cluster.KillNode(cluster.Nodes[0].Name);

        for (var seed = 0; seed < Keys; seed++)
        {
            output.WriteLine($"seed {seed}");
            Assert.Equal(RandomValues.Describe(RandomValues.Create<Customer>(seed)), await cluster.Get<IRecords>($"{seed}").Show());
            Assert.Equal(RandomValues.Describe(RandomValues.Create<Basis>(seed)), await cluster.Get<IObjects>($"{seed}").Show());
        }
    }

    [MeshService("records")]
    public interface IRecords : IKeeps;

    [MeshService("objects")]
    public interface IObjects : IKeeps;

    public interface IKeeps
    {
        ValueTask Keep(int seed);

        [ReadOnly]
        ValueTask<string> Show();
    }

    public sealed class Keeper<T>(IState<T> state) : IRecords, IObjects
        where T : class, new()
    {
        public ValueTask Keep(int seed)
        {
            state.Value = RandomValues.Create<T>(seed);
            return default;
        }

        public ValueTask<string> Show() => new(RandomValues.Describe(state.Value));
    }

    /// <summary>Immutable, with initial values that its attributes would leave out.</summary>
    public sealed record Customer
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool WantsMail { get; init; } = true;

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? Name { get; init; } = "nobody";

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public DayOfWeek? Day { get; init; } = DayOfWeek.Monday;

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public Money Limit { get; init; } = new(100, "EUR");

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public ImmutableList<Order>? Orders { get; init; } = [new("first", 1)];

        public Guid Id { get; init; } = Guid.NewGuid();
    }

    public readonly record struct Money(
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] decimal Amount, string? Currency = "EUR");

    public sealed record Order(string Article, [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] int Count = 1)
    {
        public DateTimeOffset? Sent { get; init; }
    }

    /// <summary>Mutable, with all kinds of collections.</summary>
    public sealed class Basis
    {
        public List<Shape> Shapes { get; set; } = [];

        public Dictionary<string, Basis?> Others { get; set; } = [];

        public HashSet<long> Numbers { get; set; } = [1, 2, 3];

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public int[]? Steps { get; set; } = [1];

        public double Share { get; set; } = 0.5;

        public TimeSpan Pause { get; set; }
    }

    [JsonDerivedType(typeof(Round), "round")]
    [JsonDerivedType(typeof(Flat), "flat")]
    public abstract record Shape
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public int Colour { get; init; } = 7;
    }

    public sealed record Round(double Radius) : Shape;

    public sealed record Flat : Shape
    {
        public required bool IsThin { get; init; }
    }
}
