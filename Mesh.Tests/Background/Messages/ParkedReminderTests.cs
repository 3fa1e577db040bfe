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

        var call = EnvelopeCodec.Read(new(message.Method, message.Body), message.Envelope);
        Assert.Equal(BackgroundCallIds.GetCallName("one \"é\" {more}", reminder), call?.ReminderCallName);
        Assert.Equal(arguments, Encoding.UTF8.GetString(message.Body));
        Assert.Equal(hasId, message.Id == reminder.Id);
    }
}
