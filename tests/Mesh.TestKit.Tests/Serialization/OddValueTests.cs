using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using System.Text.Json.Serialization;
using Mesh.Tests.Support;
using Microsoft.FSharp.Core;

namespace Mesh.TestKit.Tests;

/// <summary>Values that JSON has no place for, and those of F# that it has one for.</summary>
public sealed class OddValueTests
{
    [Theory]
    [InlineData("average", "average of the result", "NaN", "[JsonNumberHandling(")]
    [InlineData("tags", "parts[0].tags of the result", "uninitialized ImmutableArray", "[]")]
    [InlineData("cycle", "parts[0].parts[0] of the result", "refers to an object")]
    public async Task AResultThatCantBeWrittenNamesTheMember(string what, params string[] text)
    {
        await using var cluster = await StartAsync();

        var fault = await Assert.ThrowsAsync<MeshException>(async () => await cluster.Get<IOdd>("a").Make(what));

        Mentions.All(fault.Message, text);
    }

    [Fact]
    public async Task AnArgumentIsNamedBeforeItIsSent()
    {
        await using var cluster = await StartAsync();

        var fault = await Assert.ThrowsAsync<ArgumentException>(async () =>
            await cluster.Get<IOdd>("a").Take(new() { Average = double.NegativeInfinity }));

        Assert.StartsWith("average of the argument part is -Infinity", fault.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task StateThatCantBeWrittenIsNotStored()
    {
        await using var cluster = await StartAsync();
        var odd = cluster.Get<IOdd>("a");

        var fault = await Assert.ThrowsAsync<MeshException>(async () => await odd.Keep("NaN"));

        Assert.Contains("average of the state is NaN", fault.Message, StringComparison.Ordinal);
        Assert.Equal(0, await odd.Keep("2")); // it can go on
    }

    [Fact]
    public async Task OptionsOfFSharpComeBack()
    {
        await using var cluster = await StartAsync();
        var odd = cluster.Get<IOdd>("a");

        Assert.Equal(new Line("tea", 2), (await odd.Find("tea"))?.Value);
        Assert.Null(await odd.Find("cup"));
    }

    [Fact]
    public async Task ArgumentsThatAreOptionsOfFSharpMayBeNoneOrMissing()
    {
        await using var cluster = await StartAsync();

        Assert.Equal(0, await cluster.Get<IOdd>("a").Sum(FSharpOption<int>.None, FSharpValueOption<int>.None));
        Assert.Equal(3, await cluster.Get<IOdd>("a").Sum(FSharpOption<int>.Some(1), FSharpValueOption<int>.Some(2)));

        var result = await cluster.Client.SendAsync("odd", "a", new byte[] { 1, 3 }.Concat("sum{}"u8.ToArray()).ToArray());
        Assert.Equal("0", Encoding.UTF8.GetString(result.Payload.Span));
    }

    private static Task<MeshTestCluster> StartAsync() =>
        MeshTestCluster.StartAsync(1, TimeProvider.System, mesh => mesh.AddService<IOdd, OddService>());

    [MeshService("odd")]
    internal interface IOdd
    {
        ValueTask<Part> Make(string what);

        ValueTask Take(Part part);

        ValueTask<double> Keep(string average);

        ValueTask<FSharpOption<Line>?> Find(string sku);

        ValueTask<int> Sum(FSharpOption<int> one, FSharpValueOption<int> other);
    }

    internal sealed record Line(string Sku, int Count);

    internal sealed class Part
    {
        public double Average { get; set; }

        [JsonNumberHandling(JsonNumberHandling.AllowNamedFloatingPointLiterals)]
        public double Allowed { get; set; } = double.NaN;

        public ImmutableArray<string> Tags { get; set; } = [];

        public List<Part> Parts { get; set; } = [];
    }

    internal sealed class OddService(IState<Part> state) : IOdd
    {
        public ValueTask<Part> Make(string what)
        {
            var inner = what == "tags" ? new Part { Tags = default } : new Part();
            var part = new Part { Average = what == "average" ? double.NaN : 0, Parts = { inner } };
            if (what == "cycle")
            {
                inner.Parts.Add(part);
            }

            return new(part);
        }

        public ValueTask Take(Part part) => default;

        public ValueTask<double> Keep(string average)
        {
            state.Value.Average = double.Parse(average, CultureInfo.InvariantCulture);
            return new(0);
        }

        public ValueTask<int> Sum(FSharpOption<int> one, FSharpValueOption<int> other) => new((one?.Value ?? 0) + (other.IsSome ? other.Value : 0));

        public ValueTask<FSharpOption<Line>?> Find(string sku) => new(sku == "tea" ? FSharpOption<Line>.Some(new("tea", 2)) : null);
    }
}
