using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Mesh.Contracts;
using Mesh.Inspection;
using Mesh.Keys;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>mesh call</c>: calls a method of a typed service without its contract.</summary>
/// <remarks>For operators, also where the method only reads: what services keep is their users' data, which viewers don't see elsewhere.</remarks>
internal static class CallCommand
{
    // Results may be as deep as the serializer allows, and items of streams are two levels further down.
    private static readonly JsonDocumentOptions Deep = new() { MaxDepth = 128 };

    public static CommandDefinition Definition { get; } = new(
        "call",
        "Calls a method of a typed service and prints the result as JSON. Prints a stream item by item, until it ends or you press Ctrl+C.",
        [
            ArgumentDefinition.Positional("service", "the name of the service") with { Kind = ValueKinds.Service },
            ArgumentDefinition.Positional("key", "the key to call"),
            ArgumentDefinition.Positional("method", "the name of the method") with { Kind = ValueKinds.Method },
            ArgumentDefinition.Positional(
                "json", "the arguments as a JSON object, such as '{\"count\":2}'; use @FILE to read a file, or - to read standard input")
                with { Mandatory = false, AcceptsFile = true, IsPayload = true },
            DeadlineArgument.Definition,
        ],
        Run)
    { Streams = true };

    private static async IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var (service, key, name) = (context.Arguments.Required("service"), context.Arguments.Required("key"), context.Arguments.Required("method"));
        var options = new RequestOptions { Deadline = DeadlineArgument.Of(context.Arguments), Context = OperatorContext.Value };
        var (method, unknown) = await FindAsync(context, service, key, name);
        var payload = ToPayload(name, CallArguments.Read(context.Arguments.Value("json") ?? "", method));
        if (method is { IsReadOnly: true })
        {
            options = options with { IsReadOnly = true, Idempotent = true };
        }

        var client = context.Services.GetRequiredService<MeshClient>();
        var result = await client.SendAsync(service, key, payload, options, context.Cancellation);
        if (method is { IsStream: true })
        {
            await foreach (var item in ReadAsync(result, ContinueAsync, context.Cancellation))
            {
                yield return item;
            }
        }
        else if (ReplyOf(result, context.Cancellation) is { IsEmpty: false } reply)
        {
            yield return ToOutput(Encoding.UTF8.GetString(reply.Span));
            if (method is null && MayGoOn(reply))
            {
                throw new CommandFailedException(
                    $"The output may be incomplete. If {name} returns a stream, this is only its first part. {unknown}");
            }
        }

        ValueTask<RequestResult> ContinueAsync(StreamRequest request, CancellationToken cancellation) => client.SendAsync(
            service, key, request.ToPayload(name), options with { Idempotent = false, PinnedTo = request.Node }, cancellation);
    }

    /// <summary>Returns the items of a stream, each as it comes: see <see cref="StreamPage{T}"/>.</summary>
    private static async IAsyncEnumerable<Output> ReadAsync(
        RequestResult result,
        Func<StreamRequest, CancellationToken, ValueTask<RequestResult>> send,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        string? next = null;
        try
        {
            do
            {
                result = next is null ? result : await send(new(next, IsStop: false), cancellation);
                using var page = JsonDocument.Parse(ReplyOf(result, cancellation), Deep);
                next = page.RootElement.TryGetProperty("next", out var id) ? id.GetString() : null;
                foreach (var item in page.RootElement.GetProperty("items").EnumerateArray())
                {
                    yield return ToOutput(item.GetRawText());
                }
            }
            while (next is not null);
        }
        finally
        {
            if (next is not null)
            {
                _ = send(new(next, IsStop: true), CancellationToken.None).AsTask(); // nobody waits for it
            }
        }
    }

    /// <summary>Whether a result looks like a part of a stream that has more. To ask for more could run another kind of method again.</summary>
    private static bool MayGoOn(ReadOnlyMemory<byte> reply)
    {
        using var page = JsonDocument.Parse(reply, Deep);
        return page.RootElement is { ValueKind: JsonValueKind.Object } root
            && root.TryGetProperty("items", out var items) && items.ValueKind == JsonValueKind.Array
            && root.TryGetProperty("next", out var next) && next.ValueKind == JsonValueKind.String
            && Guid.TryParseExact(next.GetString(), "N", out _);
    }

    /// <summary>Asks the node that the call will go to for the method; if that node doesn't say, or doesn't have it, there is a text instead.</summary>
    /// <exception cref="CommandFailedException">There is no such service or key, or the service has no methods.</exception>
    private static async Task<(MethodSummary? Method, string? Unknown)> FindAsync(CommandContext context, string service, string key, string name)
    {
        if (RequestKey.FaultOf(key) is { } fault)
        {
            throw new CommandFailedException(fault);
        }

        var state = context.Services.GetRequiredService<IMeshState>();
        if (!state.View.Services.TryGetValue(service, out var offered) || state.Explain(service, key) is not { } route)
        {
            throw new CommandFailedException(ServiceNames.Unknown(service, state));
        }

        if (!offered.Members.Any(member => member.HasMethodsOf(service)))
        {
            throw new CommandFailedException(
                $"The service \"{service}\" uses the byte-level API and has no methods. "
                + $"Send text with \"pbm mesh route {service} KEY PAYLOAD\", or any payload over HTTP (POST /v1/services/{service}/KEY).");
        }

        var answer = await context.Services.GetRequiredService<INodeQueryClient>()
            .AskAsync(route.Chosen, NodeQueryKinds.Methods, new(service), context.Cancellation);
        return answer.Value?.Find(name) is { } method
            ? (method, null)
            : (null, $"{route.Chosen} did not report the return type of {name}: {answer.Fault ?? "the node has no such method."}");
    }

    private static byte[] ToPayload(string method, byte[] arguments)
    {
        try
        {
            return TypedCall.ToPayload(method, arguments);
        }
        catch (ArgumentException tooLong)
        {
            throw new CommandFailedException(tooLong.Message.Split(" (Parameter")[0]);
        }
    }

    /// <summary>Returns the result as JSON.</summary>
    /// <exception cref="CommandFailedException">There is none; the message begins with the code.</exception>
    private static ReadOnlyMemory<byte> ReplyOf(in RequestResult result, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        var reply = TypedReply.From(result);
        return reply.IsReplied ? reply.Json : throw new CommandFailedException(
            $"{reply.Code}: {reply.Text}{(result.Outcome == Outcome.Unknown ? " The method may have run." : "")}")
        { Audited = reply.Code }; // the text is the service's, and may be about its users
    }

    /// <summary>For people the JSON is as the service wrote it; for programs it is ASCII. A null is no node, and so the same for both.</summary>
    private static Output ToOutput(string json) => new(JsonNode.Parse(json, documentOptions: Deep), [new OutputPart { Json = json }]);
}
