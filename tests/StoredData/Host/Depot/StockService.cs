using Mesh;
using Microsoft.AspNetCore.Authorization;

namespace StoredData.Depot;

public sealed class StockService(
    MeshRef<IStock> self,
    IState<Stock> state,
    IStateMap<long, Movement> movements,
    [MeshCollection("bins")] IStateMap<string, int> bins,
    [MeshCollection("batches")] IStateMap<DateOnly, int> batches,
    [MeshCollection("pallets")] IStateMap<Guid, string> pallets,
    [MeshCollection(name: "arrivals")] IStateMap<DateTimeOffset, int> arrivals,
    IMessages messages,
    IEvents events,
    IMeshContext<Caller> caller) : IStock
{
    public ValueTask Define(Article article)
    {
        var (aisle, grade, price, degrees, supplier) = article;
        state.Value = state.Value with { Aisle = aisle, Grade = grade, Price = price, Degrees = degrees, Supplier = supplier };
        events.Subscribe<Recall>($"{supplier}");
        return default;
    }

    public async ValueTask<int> Receive(Delivery delivery)
    {
        bins.Set(delivery.Bin, await bins.GetAsync(delivery.Bin) + delivery.Count);
        batches.Set(delivery.BestBefore, await batches.GetAsync(delivery.BestBefore) + delivery.Count);
        arrivals.Set(delivery.At, await arrivals.GetAsync(delivery.At) + delivery.Count);
        pallets.Set(key: delivery.Pallet, value: delivery.Bin);
        state.Value = state.Value with { BestBefore = delivery.BestBefore, DeliveredAt = delivery.At };
        return Move(delivery.Count, caller.Value.User);
    }

    public ValueTask<int> Take(int count)
    {
        var left = Move(-count, caller.GetUser());
        if (state.Value.Watcher is { } watcher)
        {
            messages.To(reference: watcher).Send(channel => channel.Send($"{self.Key} has {left}"));
        }

        return new(left);
    }

    public ValueTask PutBack(int count)
    {
        Move(count, caller.GetUser());
        return default;
    }

    public ValueTask Withdraw(Recall recall)
    {
        Move(-state.Value.Count, caller.GetUser());
        return default;
    }

    public ValueTask CloseBin(string bin)
    {
        bins.Remove(bin.Trim());
        return default;
    }

    [Authorize(Roles = "manager")]
    public ValueTask Discontinue()
    {
        state.DeleteKey();
        return default;
    }

    public ValueTask<Stock> Show() => new(state.Value);

    public async ValueTask<Inventory> Survey() => new(
        await movements.CountAsync(),
        await bins.Entries().ToListAsync(),
        await batches.Entries().ToListAsync(),
        await pallets.Entries().ToListAsync(),
        await arrivals.Entries().ToListAsync());

    public async ValueTask<Selection> Select(string binPrefix, DateOnly from, DateOnly before, Guid pallet) => new(
        await bins.Values(KeyRange.WithPrefix(binPrefix)).ToListAsync(),
        await batches.Values(range: KeyRange.From(from).Before(before)).ToListAsync(),
        await pallets.ContainsKeyAsync(pallet));

    public ValueTask<List<Movement>> Latest(int count) => movements.Values(descending: true, limit: count).ToListAsync();

    public IAsyncEnumerable<Movement> Movements(long after) => movements.Values(KeyRange.After(after).Through(state.Value.LastMovement));

    private int Move(int change, string user)
    {
        var number = state.Value.LastMovement + 1;
        state.Value = state.Value with { Count = state.Value.Count + change, LastMovement = number };
        movements.Set(number, new(number, change, user));
        return state.Value.Count;
    }
}
