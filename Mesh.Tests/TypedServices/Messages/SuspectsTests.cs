using Mesh.Storage;
using Mesh.Storage.Memory;
using Mesh.TypedServices;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.TypedServices.Durable;

/// <summary>Keys whose mail may have ended a process wait for each other without asking the store.</summary>
public sealed class SuspectsTests : IAsyncLifetime, IDisposable
{
    private readonly FakeTimeProvider _clock = new();
    private readonly List<(int Key, TaskCompletionSource End)> _looks = [];
    private readonly CancellationTokenSource _stopping = new(); // as a key has one: each wait then ends on the thread that ends it
    private StateStore _store = null!;
    private Suspects _suspects = null!;

    public async Task InitializeAsync()
    {
        var options = new StoreOptions { Clock = _clock, Resumption = TaskCreationOptions.None };
        _store = await StateStore.OpenAsync(new MemoryDatabase(), options, default);
        _suspects = new(_store, _clock);
    }

    public async Task DisposeAsync() => await _store.DisposeAsync();

    public void Dispose() => _stopping.Dispose();

    [Fact]
    public Task NoKeyLooksWhileASuspectRunsAndThenTwoAtATimeInTheirOrder() => Task.Run(() =>
    {
        Assert.True(_suspects.TryBegin());
        Queue(keys: 100);
        _clock.Advance(TimeSpan.FromSeconds(10));
        Assert.Empty(_looks);

        _suspects.End();
        Assert.Equal([0, 1], _looks.Select(look => look.Key).Order());

        _looks[0].End.SetResult();
        Assert.Equal(2, Assert.Single(_looks.Skip(2)).Key);
    });

    [Fact]
    public Task KeysThatAreBusyDoNotHoldUpTheOthers() => Task.Run(() =>
    {
        Queue(keys: 3);
        Assert.Equal(2, _looks.Count);

        _clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(3, _looks.Count);
    });

    private void Queue(int keys)
    {
        foreach (var key in Enumerable.Range(0, keys))
        {
            _ = _suspects.QueueAsync(
                () =>
                {
                    _looks.Add((key, new()));
                    return _looks[^1].End.Task;
                },
                _stopping.Token);
        }
    }
}
