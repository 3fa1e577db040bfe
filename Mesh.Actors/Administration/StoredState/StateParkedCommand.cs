using Mesh.Inspection;
using Mesh.Storage;

namespace Mesh.Administration;

/// <summary><c>state parked</c>: messages that were given up after their last try.</summary>
internal static class StateParkedCommand
{
    private const int MostMessages = 100_000;

    public static CommandDefinition Definition { get; } = new(
        "parked",
        "Lists parked messages (dead letters), which failed too often. "
        + "Fix the cause and run \"state retry\", or delete them with \"state drop\".",
        [
            StoreAccess.Service("show only messages to this service") with { Mandatory = false },
            ArgumentDefinition.Switch("count", $"the maximum number of messages to show, from 1 to {MostMessages}", "50", "-n", "--count"),
        ],
        Run);

    private static async IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var (service, left, last) = (context.Arguments.Value("service"), context.Arguments.CountOf(MostMessages), 0L);
        while (true)
        {
            // One more than wanted, to know whether there are more. Large messages come in several pages.
            var page = await context.AskStoreAsync(store => store.ListParkedAsync(service, last, left + 1));
            if (page.Count == 0)
            {
                break;
            }

            MessageItem[] shown = [.. page.Take(left)];
            foreach (var message in shown)
            {
                yield return new(MessageOutput.DocumentOf(message), []);
            }

            yield return new(null, [.. shown is [] ? [] : MessageOutput.Table(shown, hasKey: true)]);
            if (page.Count > shown.Length)
            {
                yield return new(null, [Output.LineOf("There are more messages. Use -n to show them.")]);
                yield break;
            }

            (left, last) = (left - shown.Length, page[^1].Message.Seq);
        }

        if (last == 0)
        {
            yield return new(null, [Output.LineOf(service is null ? "No message is parked." : $"No message to {service} is parked.")]);
        }
    }
}
