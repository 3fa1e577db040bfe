using System.Collections.Immutable;

namespace Mesh.TestKit.Tests.Collections;

/// <summary>A service that runs scripts against two collections, and whose state has indexed members of many types.</summary>
[MeshService("shelf")]
public interface IShelf
{
    /// <summary>Runs steps in one request, and returns the results of those that read.</summary>
    ValueTask<ImmutableArray<string>> Run(ImmutableArray<ShelfStep> steps, bool fails = false);

    [ReadOnly]
    ValueTask<ImmutableArray<string>> Read(ImmutableArray<ShelfStep> steps);

    /// <summary>Sets the state, or clears it with null.</summary>
    ValueTask Put(Item? item);
}

public enum ShelfOperation
{
    Set,
    Remove,
    Clear,
    Get,
    Count,
    Between,
    Prefix,
}

public enum Color
{
    Red,
    Green,
    Blue,
}

/// <summary>An operation on the collection with text keys, and on the collection with number keys.</summary>
public sealed record ShelfStep(ShelfOperation Operation, string Text, string OtherText, long Number, long OtherNumber, bool IsDescending, int? Limit);

public sealed record Item
{
    [Indexed]
    public string? Name { get; init; }

    [Indexed]
    public Color Color { get; init; }

    [Indexed]
    public int? Stock { get; init; }

    [Indexed]
    public decimal Price { get; init; }

    [Indexed]
    public double Weight { get; init; }

    [Indexed]
    public DateTimeOffset Added { get; init; }

    [Indexed]
    public bool IsSoldOut => Stock is null or <= 0;

    public string Note { get; init; } = "";
}

internal sealed class ShelfService(
    IState<Item> state, [MeshCollection("texts")] IStateMap<string, string> texts, [MeshCollection("numbers")] IStateMap<long, string> numbers) : IShelf
{
    public async ValueTask<ImmutableArray<string>> Run(ImmutableArray<ShelfStep> steps, bool fails)
    {
        var results = await Read(steps);
        return fails ? throw MeshException.Refused("failed", "As asked.") : results;
    }

    public async ValueTask<ImmutableArray<string>> Read(ImmutableArray<ShelfStep> steps)
    {
        var results = ImmutableArray.CreateBuilder<string>();
        foreach (var step in steps)
        {
            var textRange = step.Operation == ShelfOperation.Prefix ? KeyRange.WithPrefix(step.Text) : KeyRange.From(step.Text).Before(step.OtherText);
            results.Add(await RunAsync(texts, step, step.Text, textRange));
            results.Add(await RunAsync(numbers, step, step.Number, KeyRange.After(step.Number).Through(step.OtherNumber)));
        }

        return results.ToImmutable();
    }

    public ValueTask Put(Item? item)
    {
        if (item is null)
        {
            state.Clear();
        }
        else
        {
            state.Value = item;
        }

        return default;
    }

    private static async Task<string> RunAsync<TKey>(IStateMap<TKey, string> map, ShelfStep step, TKey key, KeyRange<TKey> range)
        where TKey : notnull
    {
        switch (step.Operation)
        {
            case ShelfOperation.Set:
                map.Set(key, step.OtherText);
                return "";
            case ShelfOperation.Remove:
                map.Remove(key);
                return "";
            case ShelfOperation.Clear:
                map.Clear();
                return "";
            case ShelfOperation.Get:
                return $"{await map.ContainsKeyAsync(key)} {await map.GetAsync(key)}";
            case ShelfOperation.Count:
                return $"{await map.CountAsync()}";
            default:
                return string.Join(' ', await map.Entries(range, step.IsDescending, step.Limit).ToListAsync());
        }
    }
}
