using System.Collections.Immutable;
using System.Text;
using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Nodes;

/// <summary>Keyed actors whose constructor takes an <see cref="IState{T}"/>.</summary>
public sealed class StatefulActorTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("mesh-state-").FullName;

    private string Stored => $"mesh.state.directory = \"{_directory.EscapeForHocon()}\"";

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task StateOutlivesAllNodesAndARequestThatIsSentAgainTakesEffectOnce()
    {
        await using (var cluster = await StartAsync(2, Stored))
        {
            Assert.Equal("a by anna, 1st", await AskAsync(cluster, "a", "first"));
        }

        await using var next = await StartAsync(1, Stored);

        Assert.Equal("a by anna, 1st", await AskAsync(next, "a", "first"));
        Assert.Equal("a+b by anna, 1st", await AskAsync(next, "b"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task WhatARequestHasChangedIsDroppedIfItFailsAndFieldsAreNewAfterAnException(bool isStored)
    {
        await using var cluster = await StartAsync(1, isStored ? Stored : "mesh.state.store = memory");
        Assert.Equal("a by anna, 1st", await AskAsync(cluster, "a"));

        Assert.Equal("Refused Unprocessable", await AskAsync(cluster, "refuse"));
        Assert.Equal("a+b by anna, 3rd", await AskAsync(cluster, "b"));
        Assert.Equal("HandlerFailed HandlerThrew", await AskAsync(cluster, "throw"));
        Assert.Equal("a+b+c by anna, 1st", await AskAsync(cluster, "c"));
    }

    private static Task<TestCluster> StartAsync(int nodes, string hocon) =>
        TestCluster.StartAsync(nodes, mesh => mesh.AddService<ListActor>("list"), hocon);

    private static async Task<string> AskAsync(TestCluster cluster, string word, string? id = null)
    {
        var options = new RequestOptions { RequestId = id, Deadline = TimeSpan.FromSeconds(20) };
        var result = await cluster[0].Client.SendAsync("list", "anna", Encoding.UTF8.GetBytes(word), options);
        return result.IsReplied ? Encoding.UTF8.GetString(result.Payload.Span) : $"{result.Outcome} {result.Reason}";
    }
}

/// <summary>Adds words to a list.</summary>
internal sealed class ListActor(IState<Words> state) : KeyedActor
{
    private static readonly string[] Ordinals = ["0th", "1st", "2nd", "3rd"];

    private int _handled;

    protected override ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
    {
        _handled++;
        var word = Encoding.UTF8.GetString(request.Payload.Span);
        state.Value = state.Value with { All = state.Value.All.Add(word) };
        return word switch
        {
            "throw" => throw new TimeoutException("as asked"),
            "refuse" => new(Reply.Unprocessable("as asked")),
            _ => new(Reply.With(Encoding.UTF8.GetBytes($"{string.Join('+', state.Value.All)} by {Context.Self.Path.Name}, {Ordinals[_handled]}"))),
        };
    }
}

internal sealed record Words
{
    public ImmutableList<string> All { get; init; } = [];
}
