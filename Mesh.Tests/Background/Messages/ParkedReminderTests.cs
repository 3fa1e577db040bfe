using System.Text;
using System.Text.Json;
using Mesh.Background;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Tests.Background;

/// <summary>What a reminder is called after it became a message.</summary>
public sealed class ParkedReminderTests
{
    private static readonly DateTimeOffset Noon = new(2027, 1, 2, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("{}", true)]
    [InlineData("""{"cents":7}""", true)]
    [InlineData("{ }", false)]
    [InlineData("""{"text":"\"$reminder\":\"x"}""", false)]
    public void Reminder_Parked_KeepsItsIdentity(string arguments, bool hasId)
    {
        var reminder = new StoredReminder(Noon, "charge", JsonSerializer.Deserialize<JsonElement>(arguments)) { Id = hasId ? Guid.NewGuid() : null, SetIn = 3 };

        var message = ParkedReminder.ToMessage(new DurableKey("card", "anna"), "one \"é\" {more}", reminder);

        Assert.Equal(BackgroundCallIds.GetCallName("one \"é\" {more}", reminder), RowCodec.FindReminderCallName(message.Body));
        Assert.Equal(1 + reminder.Arguments.EnumerateObject().Count(), JsonSerializer.Deserialize<JsonElement>(message.Body).EnumerateObject().Count());
        Assert.Equal(hasId, message.Id == reminder.Id);
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"text":"\"$reminder\":\"x"}""")]
    [InlineData("""{"map":{"$reminder":"x"}}""")]
    [InlineData("""{"map":{"$reminder":"x"},"text":"y"}""")]
    [InlineData("""{"map":{"$reminder":7},"text":"y"}""")]
    public void OtherMessagesHaveNone(string arguments) => Assert.Null(RowCodec.FindReminderCallName(Encoding.UTF8.GetBytes(arguments)));
}
