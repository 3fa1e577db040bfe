using Mesh.Administration;

namespace Mesh.Tests.Administration;

public sealed class AlarmRemindersTests
{
    private readonly AlarmReminders _reminders = new();

    [Fact]
    public void WhatIsStillWrongIsLoggedAgainEachHour()
    {
        var due = new List<(int Minute, double For)>();
        for (var minute = 0; minute < 200; minute++)
        {
            due.AddRange(Judge(minute, Of("echo", $"since {minute} minutes")).Select(one => (minute, one.For)));
        }

        Assert.Equal([(60, 60), (120, 120), (180, 180)], due);
    }

    [Fact]
    public void EachAlarmHasAnHourOfItsOwnAndBeginsAgainWhenItReturns()
    {
        Judge(0, Of("echo"));
        Judge(30, Of("echo"), Of("sessions"));

        Assert.Equal([("echo", 60)], Judge(60, Of("echo"), Of("sessions")));
        Assert.Equal([("sessions", 60)], Judge(90, Of("echo"), Of("sessions")));
        Assert.Empty(Judge(100, Of("sessions")));
        Assert.Empty(Judge(130, Of("echo")));
        Assert.Equal([("echo", 60)], Judge(190, Of("echo")));
    }

    [Fact]
    public void MessagesThatWereGivenUpAreAnAlarmOfTheirService() => Assert.Equal(
        [("messages-parked", "account"), ("messages-parked", "cart")],
        ParkedMessages.AlarmsOf([new("cart", 0, 1, 0), new("visits", 9, 0, 9), new("account", 3, 2, 0)]).Select(alarm => (alarm.Kind, alarm.Subject)));

    private (string Subject, double For)[] Judge(int minute, params Alarm[] alarms) =>
        [.. _reminders.Judge([.. alarms], TimeSpan.FromMinutes(minute)).Select(one => (one.Alarm.Subject, one.For.TotalMinutes))];

    private static Alarm Of(string service, string text = "Nodes go by different rings.") => new("ring-disagreement", service, ["node2"], text);
}
