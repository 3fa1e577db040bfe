using System.Collections.Immutable;
using Mesh;

namespace StoredData.Depot;

/// <summary>A way to reach a person. The depot has two implementations: <c>mail</c> and <c>pager</c>.</summary>
[MeshService("mail")]
public interface IChannel
{
    [MeshInternal]
    ValueTask Send(string text);

    [ReadOnly]
    ValueTask<Notes> Show();
}

/// <summary>The head office, which serves all tenants under the key <c>head</c>.</summary>
[MeshService("office")]
public interface IOffice
{
    [On<Notice>(AllKeysTo = "head")]
    ValueTask File(MeshEvent<Notice> notice);

    ValueTask Recall(Guid supplier);

    [ReadOnly]
    ValueTask<Notes> Show();
}

/// <summary>A price that the depot offers for a short time.</summary>
[MeshService("quote")]
public interface IQuote
{
    [ReadOnly]
    ValueTask<Quote> Show();
}

/// <summary>A guard's rounds. The rounds of the doors and of the roof are each walked three times.</summary>
[MeshService("patrol")]
public interface IPatrol
{
    [MeshInternal]
    ValueTask Walk(string round);

    [ReadOnly]
    ValueTask<Notes> Show();

    [ReadOnly]
    ValueTask<Dictionary<string, DateTimeOffset>> Schedule();
}

/// <summary>A room whose temperature is checked at each site that takes it over.</summary>
[MeshService("cold-room")]
public interface IColdRoom
{
    [MeshInternal]
    ValueTask Sample();

    [ReadOnly]
    ValueTask<Room> Show();

    [ReadOnly]
    ValueTask<List<KeyValuePair<int, int>>> Histogram();
}

public sealed record Notice(string Text);

public sealed record Notes
{
    public ImmutableList<string> Lines { get; init; } = [];

    public Notes Add(string line) => new() { Lines = Lines.Add(line) };
}

public sealed record Quote
{
    public decimal Total { get; init; }
}

public sealed record Room
{
    public string? CheckedAt { get; init; }

    public string? CheckedFor { get; init; }

    public string? LeftBecause { get; init; }
}
