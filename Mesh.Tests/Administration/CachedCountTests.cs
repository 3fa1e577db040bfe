using Mesh.Administration;
using Mesh.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Administration;

public sealed class CachedCountTests
{
    private readonly FakeTimeProvider _clock = new();
    private readonly CachedCount<string> _cache;
    private Func<Task<string>> _count = () => Task.FromResult("counted");
    private int _calls;

    public CachedCountTests() => _cache = new(
        _ =>
        {
            Interlocked.Increment(ref _calls);
            return _count();
        },
        _clock);

    [Fact]
    public async Task Get_ManyReaders_ShareACountUntilItIsOldOrChanged()
    {
        await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => GetAsync()));
        await GetAsync(afterSeconds: 9);
        Assert.Equal(1, _calls);

        await GetAsync(afterSeconds: 1);
        _cache.Invalidate();
        await GetAsync();
        Assert.Equal(3, _calls);
    }

    [Fact]
    public async Task Get_CountHangs_HoldsNoReaderAndEndsWithAFailure()
    {
        _count = () => new TaskCompletionSource<string>().Task;
        var waiting = GetAsync();
        await Eventually.Async(() => Volatile.Read(ref _calls) == 1, () => "no count has begun", Patience);
        _clock.Advance(TimeSpan.FromSeconds(2));

        Assert.Equal(new(null, HasFailed: false), await waiting);
        Assert.Equal(new(null, HasFailed: true), await GetAsync(afterSeconds: 58));
        Assert.Equal(1, _calls);
    }

    [Fact]
    public async Task Get_CountsFail_KeepsTheLastValueForTwoMinutes()
    {
        await GetAsync();
        _count = () => throw WorkErrors.CreateUnavailable("connection refused");

        Assert.Equal(new("counted", HasFailed: true), await GetAsync(afterSeconds: 120));
        Assert.Equal(new(null, HasFailed: true), await GetAsync(afterSeconds: 1));
        Assert.Equal(2, _calls);
    }

    [Fact]
    public async Task Count_EndsAfterALaterCount_DoesNotReplaceThatCount()
    {
        var slow = new TaskCompletionSource<string>();
        _count = () => slow.Task;
        var earlier = _cache.CountAsync(default);
        _count = () => Task.FromResult("new");
        await _cache.CountAsync(default);

        slow.SetResult("old");

        Assert.Equal(("old", "new"), (await earlier, _cache.Peek().Value));
    }

    private Task<CountResult<string>> GetAsync(int afterSeconds = 0)
    {
        _clock.Advance(TimeSpan.FromSeconds(afterSeconds));
        return _cache.GetAsync(default).WaitAsync(Patience);
    }
}
