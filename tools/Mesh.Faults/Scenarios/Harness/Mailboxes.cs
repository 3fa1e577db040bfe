using Mesh.Faults.Databases;
using Mesh.Faults.Records;

namespace Mesh.Faults.Scenarios;

/// <summary>What scenarios ask about the messages in the database at their end.</summary>
internal static class Mailboxes
{
    private const string Parked = "select count(*) from mesh_message where state = 'failed'";

    /// <summary>Waits until all messages have taken effect, and returns how long that took; null if some still wait.</summary>
    /// <param name="context">The run.</param>
    /// <param name="ask">Asks the database.</param>
    /// <param name="waiting">The query that counts the messages.</param>
    /// <param name="seconds">How long to wait at most.</param>
    internal static async Task<TimeSpan?> SettleAsync(ScenarioContext context, AskDatabase ask, string waiting, double seconds)
    {
        var began = Monotonic.Now;
        while (await ask(waiting) != 0)
        {
            if (Monotonic.Duration(Monotonic.Now - began).TotalSeconds > seconds)
            {
                return null;
            }

            await context.DelayAsync(0.1);
        }

        return Monotonic.Duration(Monotonic.Now - began);
    }

    internal static async Task PromiseNoneParkedAsync(ScenarioContext context, AskDatabase ask)
    {
        var parked = await ask(Parked);
        context.Promise("0 messages parked", parked == 0, $"{parked}");
    }
}
