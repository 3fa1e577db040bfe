using System.Collections.Immutable;

namespace Mesh.Faults.Services;

/// <summary>The contract of a shopping cart, with numbers for goods.</summary>
[MeshService("cart")]
internal interface ICart
{
    /// <summary>Adds a number, and returns how many there are.</summary>
    /// <param name="number">The number.</param>
    /// <param name="keepFor">After how many seconds the cart is emptied if nothing is added meanwhile; 0 for never.</param>
    ValueTask<int> Add(int number, double keepFor = 0);

    /// <summary>Empties the cart.</summary>
    ValueTask Expire();

    /// <summary>Returns its numbers in the order in which they came.</summary>
    [ReadOnly]
    ValueTask<ImmutableList<int>> Show();
}

internal sealed class Cart(IState<Numbers> state, IReminders<ICart> reminders) : ICart
{
    public ValueTask<int> Add(int number, double keepFor)
    {
        state.Value = new Numbers { All = state.Value.All.Add(number) };
        if (keepFor > 0)
        {
            reminders.Set("expiry", TimeSpan.FromSeconds(keepFor), cart => cart.Expire());
        }

        return new(state.Value.All.Count);
    }

    public ValueTask Expire()
    {
        state.Clear();
        return default;
    }

    public ValueTask<ImmutableList<int>> Show() => new(state.Value.All);
}
