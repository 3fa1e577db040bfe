using Mesh.Services;

namespace Mesh.Tests.Services;

public sealed class BackgroundSlotsTests
{
    private readonly List<IThreadPoolWorkItem> _scheduled = [];

    [Fact]
    public void Release_KeysWait_PassesTheSlotOnInOrder()
    {
        var slots = new BackgroundSlots(limit: 1, _scheduled.Add, TimeProvider.System);
        Work[] work = [new(), new(), new()];

        Assert.Equal([Entry.Begins, Entry.Waits, Entry.Waits], work.Select(slots.Acquire).ToArray());
        slots.Release();
        slots.Release();

        Assert.Equal(work[1..], _scheduled);
        Assert.Equal((1, 0), slots.Count);
        slots.Release();
        Assert.Equal((0, 0), slots.Count);
    }

    [Fact]
    public void Acquire_QueueIsFull_Refuses()
    {
        var slots = new BackgroundSlots(limit: 1, _scheduled.Add, TimeProvider.System);
        for (var key = 0; key <= BackgroundSlots.MaxWaiting; key++)
        {
            slots.Acquire(new Work());
        }

        Assert.Equal(Entry.Full, slots.Acquire(new Work()));
        Assert.Equal((1, BackgroundSlots.MaxWaiting), slots.Count);
    }

    private sealed class Work : IThreadPoolWorkItem
    {
        public void Execute()
        {
        }
    }
}
