using System.Collections.Immutable;

namespace Mesh.TestKit.Tests;

/// <summary>A basket that is emptied after half an hour, and tells the shelves what it takes.</summary>
[MeshService("basket")]
public interface IBasket
{
    ValueTask Add(string sku, int count);

    ValueTask Expire();

    [ReadOnly]
    ValueTask<string> Show();
}

[MeshService("shelf")]
public interface IShelf
{
    ValueTask Take(int count);

    [ReadOnly]
    ValueTask<int> Taken();
}

public sealed record BasketState
{
    public ImmutableList<string> Lines { get; init; } = [];
}

public sealed record ShelfState
{
    public int Taken { get; init; }
}

public sealed class BasketService(MeshKey key, IState<BasketState> state, IMessages messages, IReminders<IBasket> reminders) : IBasket
{
    public ValueTask Add(string sku, int count)
    {
        if (count < 1)
        {
            throw MeshException.Refused("bad-count", $"{key} wants {count}; 1 or more is possible.");
        }

        state.Value = state.Value with { Lines = state.Value.Lines.Add($"{count} {sku}") };
        messages.To<IShelf>(sku).Send(shelf => shelf.Take(count));
        reminders.Set("expiry", TimeSpan.FromMinutes(30), basket => basket.Expire());
        return default;
    }

    public ValueTask Expire()
    {
        state.Clear();
        return default;
    }

    public ValueTask<string> Show() => new(string.Join(", ", state.Value.Lines));
}

public sealed class ShelfService(IState<ShelfState> state) : IShelf
{
    public ValueTask Take(int count)
    {
        state.Value = new() { Taken = state.Value.Taken + count };
        return default;
    }

    public ValueTask<int> Taken() => new(state.Value.Taken);
}
