using Mesh;

namespace StoredData.Depot;

public sealed class ColdRoomService(
    IState<Room> state,
    IStateMap<int, int> histogram,
    ITimers<IColdRoom> timers,
    IKeyActivation activation,
    IMeshContext<Caller> caller) : IColdRoom, IKeyLifecycle
{
    private static readonly int[] Readings = [-18, 2, -20];

    public ValueTask OnActivatedAsync(CancellationToken cancellationToken)
    {
        if (activation.KeepActive)
        {
            timers.Once("sample", TimeSpan.FromMilliseconds(50), room => room.Sample());
        }

        return default;
    }

    public async ValueTask Sample()
    {
        foreach (var degrees in Readings)
        {
            histogram.Set(degrees, await histogram.GetAsync(degrees) + 1);
        }

        state.Value = state.Value with { CheckedAt = DepotApplication.Site, CheckedFor = caller.GetUser() };
    }

    public ValueTask<Room> Show() => new(state.Value);

    public ValueTask<List<KeyValuePair<int, int>>> Histogram() => histogram.Entries().ToListAsync();
}
