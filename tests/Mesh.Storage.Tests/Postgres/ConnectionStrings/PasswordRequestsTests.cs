using Mesh.Storage.Postgres;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Storage.Tests.Postgres;

public sealed class PasswordRequestsTests
{
    private readonly FakeTimeProvider _clock = new();
    private readonly TaskCompletionSource<string> _firstToken = new();
    private readonly TaskCompletionSource _isCalled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly PasswordRequests _passwords;

    public PasswordRequestsTests() =>
        _passwords = new(token => _isCalled.TrySetResult() ? new(_firstToken.Task.WaitAsync(token)) : new("next"), _clock);

    [Fact]
    public async Task Get_ProviderOutlastsTheAttempt_LaterAttemptsUseItsTokenForAWhile()
    {
        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () => await _passwords.GetAsync(new(canceled: true)));
        var second = _passwords.GetAsync(default);
        _clock.Advance(TimeSpan.FromSeconds(8));
        _firstToken.SetResult("first");

        Assert.Equal(("first", "first"), (await second, await _passwords.GetAsync(default)));
        _clock.Advance(PasswordRequests.ReuseTime);
        Assert.Equal("next", await _passwords.GetAsync(default));
    }

    [Fact]
    public async Task Get_ProviderIsFast_CallsItEachTime()
    {
        _firstToken.SetResult("first");

        Assert.Equal(("first", "next"), (await _passwords.GetAsync(default), await _passwords.GetAsync(default)));
    }

    [Fact]
    public async Task Get_FirstRequestHangs_LaterAttemptCallsTheProviderAgain()
    {
        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () => await _passwords.GetAsync(new(canceled: true)));
        await _isCalled.Task;
        _clock.Advance(TimeSpan.FromSeconds(3));

        Assert.Equal("next", await _passwords.GetAsync(default).AsTask().WaitAsync(TimeSpan.FromMinutes(1)));
        Assert.False(_passwords.IsPending);
    }

    [Fact]
    public async Task Get_AllRequestsAreSlow_LimitsThemAndTakesTheFirstResult()
    {
        var calls = 0;
        using var called = new SemaphoreSlim(0);
        var passwords = new PasswordRequests(
            token =>
            {
                var result = Interlocked.Increment(ref calls) == 1 ? _firstToken.Task : new TaskCompletionSource<string>().Task;
                called.Release();
                return new(result.WaitAsync(token));
            },
            _clock);
        var attempts = new List<Task<string>>();

        for (var attempt = 0; attempt < 2 * PasswordRequests.MaxRequests; attempt++)
        {
            attempts.Add(passwords.GetAsync(default).AsTask());
            Assert.True(attempt >= PasswordRequests.MaxRequests || await called.WaitAsync(TimeSpan.FromMinutes(1)));
            _clock.Advance(TimeSpan.FromSeconds(3));
        }

        _firstToken.SetResult("first");
        Assert.All(await Task.WhenAll(attempts), password => Assert.Equal("first", password));
        Assert.Equal(PasswordRequests.MaxRequests, calls);
    }

    [Fact]
    public async Task Get_ProviderHangs_FailsAndCallsItAgain()
    {
        var first = _passwords.GetAsync(default).AsTask();
        await _isCalled.Task;
        _clock.Advance(PasswordRequests.RequestTimeout);

        Mentions.All((await Assert.ThrowsAsync<DatabaseException>(() => first)).Message, "password provider", "60 s");
        Assert.Equal("next", await _passwords.GetAsync(default));
    }
}
