using System.Globalization;
using System.Text;
using System.Text.Json;
using Mesh.Inspection;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>mesh route</c>: sends a real request from this node, and shows its result.</summary>
internal static class RouteCommand
{
    // Terminals show only the beginning of a long reply; --json has all of it.
    private const int MostShown = 4_000;
    private const int Base64Columns = 76;

    public static CommandDefinition Definition { get; } = new(
        "route",
        "Sends a request from this node and shows the outcome. Fails unless the service replies.",
        [
            ArgumentDefinition.Positional("service", "the name of the service") with { Kind = ValueKinds.Service },
            ArgumentDefinition.Positional("key", "the key of the request"),
            ArgumentDefinition.Positional("payload", "the payload, which is sent as UTF-8") with { IsPayload = true },
            DeadlineArgument.Definition,
            ArgumentDefinition.Switch(
                "idempotent",
                "yes or no: whether the request may safely run twice (default: the service's setting)",
                null,
                "-i",
                "--idempotent")
                with { Hints = ["yes", "no"] },
            ArgumentDefinition.Switch("request-id",
                "a request id for deduplication, so that a repeated request runs only once", null, "--request-id"),
        ],
        Run);

    private static async IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var (service, key) = (context.Arguments.Required("service"), context.Arguments.Required("key"));
        var payload = Encoding.UTF8.GetBytes(context.Arguments.Required("payload"));
        var options = OptionsOf(context.Arguments);
        var clock = context.Services.GetRequiredService<TimeProvider>();

        var sentAt = clock.GetTimestamp();
        var result = await context.Services.GetRequiredService<MeshClient>()
            .SendAsync(service, key, payload, options, context.Cancellation);
        var document = RequestDocument.Of(service, key, result, clock.GetElapsedTime(sentAt));
        context.Cancellation.ThrowIfCancellationRequested();

        yield return new Output(
            JsonSerializer.SerializeToNode(document, StateJson.RelaxedEscaping.RequestDocument), [.. Parts(document, payload.Length)]);
        if (!result.IsReplied)
        {
            throw new CommandFailedException($"The request got no reply. Its outcome is {document.Outcome} ({document.Reason}).");
        }
    }

    private static RequestOptions OptionsOf(CommandArguments arguments) => new()
    {
        Deadline = DeadlineArgument.Of(arguments),
        Idempotent = arguments.Value("idempotent") switch
        {
            null => null,
            "yes" => true,
            "no" => false,
            var other => throw new CommandFailedException($"--idempotent is \"{other}\"; it must be yes or no."),
        },
        RequestId = arguments.Value("request-id"),
    };

    private static IEnumerable<OutputPart> Parts(RequestDocument sent, int payloadBytes) =>
    [
        .. LabelledText.Parts("Request", $"{sent.Service} / {sent.Key}, {Bytes(payloadBytes)}"),
        .. LabelledText.Parts("Outcome", sent.Outcome, sent.Outcome == "replied" ? Tone.Good : Tone.Bad),
        .. sent.Detail is null ? [] : LabelledText.Parts("Because", $"{sent.Reason}: {sent.Detail}"),
        .. LabelledText.Parts("Node", sent.Node ?? "no node was tried"),
        .. LabelledText.Parts("Attempts", Text($"{sent.Attempts}")),
        .. LabelledText.Parts("Took", Text($"{sent.TookMs:F2} ms")),
        .. sent.RetryAfterMs is { } pause ? LabelledText.Parts("Retry", Text($"after {pause:F0} ms")) : [],
        .. sent.Outcome == "replied" ? Reply(sent) : [],
    ];

    private static IEnumerable<OutputPart> Reply(RequestDocument sent)
    {
        if (sent.ReplyBytes == 0)
        {
            return LabelledText.Parts("Reply", "empty");
        }

        var all = sent.Reply?.ReplaceLineEndings("\n") ?? InLines(sent.ReplyBase64!);
        var shown = all.Length <= MostShown ? all : all[..MostShown];
        return
        [
            .. LabelledText.Parts("Reply", Bytes(sent.ReplyBytes) + (sent.Reply is null ? ", binary, shown as base64" : ", text")),
            Output.LineOf(""),
            .. shown.Split('\n').Select(line => Output.LineOf(line)),
            .. all.Length == shown.Length ? [] : LabelledText.Paragraph("... (truncated; use --json for the whole reply)", Tone.Faint),
        ];
    }

    private static string InLines(string base64) =>
        string.Join('\n', base64.Chunk(Base64Columns).Select(line => new string(line)));

    private static string Bytes(int count) => count == 1 ? "1 byte" : Text($"{count} bytes");

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
