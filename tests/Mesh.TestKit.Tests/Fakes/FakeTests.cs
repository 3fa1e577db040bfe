using Microsoft.Extensions.Time.Testing;

namespace Mesh.TestKit.Tests;

/// <summary>Services that a test creates itself.</summary>
public sealed class FakeTests
{
    private readonly FakeTimeProvider _clock = new();
    private readonly FakeState<BasketState> _state = new();
    private readonly FakeMessages _messages = new();
    private readonly FakeReminders<IBasket> _reminders;
    private readonly BasketService _basket;

    public FakeTests()
    {
        _reminders = new(_clock);
        _basket = new(new MeshKey("anna"), _state, _messages, _reminders);
    }

    [Fact]
    public async Task WhatAServiceHasLeftIsThere()
    {
        await _basket.Add("tea", 2);
        await _basket.Add("cup", 1);

        Assert.Equal(["2 tea", "1 cup"], _state.Value.Lines);
        Assert.Equal("shelf/tea take {\"count\":2}\nshelf/cup take {\"count\":1}", $"{_messages}");
        Assert.Equal(new("shelf", "cup", "take", """{"count":1}"""), _messages.Sent[1]);
        Assert.Equal(_clock.GetUtcNow().AddMinutes(30), Assert.Single(_reminders.All).Value);
    }

    [Fact]
    public async Task AReminderIsFired()
    {
        await _basket.Add("tea", 2);

        await _reminders.Fire("expiry", _basket);

        Assert.Empty(_state.Value.Lines);
        Assert.Empty(_reminders.All);
        var unknown = await Assert.ThrowsAsync<ArgumentException>(() => _reminders.Fire("expiry", _basket));
        Assert.StartsWith("The reminder 'expiry' does not exist. Existing reminders: none.", unknown.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Reminder_MethodThrows_StaysScheduled()
    {
        _reminders.Set("order", TimeSpan.FromDays(1), basket => basket.Add("tea", 2));
        var broken = new BasketService(new MeshKey("anna"), null!, _messages, _reminders);

        await Assert.ThrowsAsync<NullReferenceException>(() => _reminders.Fire("order", broken));

        Assert.Equal(["order"], _reminders.All.Keys);
    }

    [Fact]
    public void WhatANodeRefusesIsRefused()
    {
        var mailbox = _messages.To<IBasket>("anna");

        Assert.Throws<ArgumentException>(() => new FakeState<Unstorable>());
        Assert.Throws<ArgumentNullException>(() => _state.Value = null!);
        Assert.Throws<ArgumentException>(() => _messages.To<IBasket>(""));
        Assert.Throws<ArgumentException>(() => mailbox.Send(basket => basket.Show()));
        Assert.Throws<ArgumentException>(() => mailbox.Send(_ => ValueTask.CompletedTask));
        Assert.Throws<ArgumentException>(() => _reminders.Set("", TimeSpan.Zero, basket => basket.Expire()));
        Assert.Throws<ArgumentOutOfRangeException>(() => _reminders.Set("expiry", TimeSpan.FromSeconds(-1), basket => basket.Expire()));
        Assert.Empty(_messages.Sent);
    }

    public sealed class Unstorable
    {
        public Action? Done { get; set; }
    }
}
