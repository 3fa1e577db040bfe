using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>
/// Makes the call of a message run the service's <see cref="IFailedMessageHandler"/> instead of the method. The call passes the same checks
/// and filters as an attempt, so a sender without access cannot reach the handler. This metadata never leaves its node.
/// </summary>
/// <param name="Context">The message's context.</param>
/// <param name="DueTime">The due time that the failed method saw; null if it saw none.</param>
/// <param name="Attempts">See <see cref="FailedMessage.Attempts"/>.</param>
/// <param name="Error">See <see cref="FailedMessage.Error"/>.</param>
/// <param name="Cause">See <see cref="FailedMessage.Cause"/>.</param>
internal sealed record FailureMetadata(RequestContext? Context, DateTimeOffset? DueTime, int Attempts, string Error, FailedMessageCause Cause)
    : ScheduledMetadata(Context, DueTime)
{
    /// <summary>The result of a call whose handler has returned true. Otherwise the result is empty.</summary>
    public static ReadOnlyMemory<byte> Handled { get; } = "true"u8.ToArray();

    public ValueTask<bool> HandleAsync(object service, ContractMethod method, ReadOnlyMemory<byte> payload, CancellationToken cancellationToken)
    {
        if (service is not IFailedMessageHandler handler)
        {
            throw new InvalidOperationException(
                $"The container supplies {TypeNames.Of(service.GetType())} for the service, which does not implement IFailedMessageHandler. "
                + "Implement the interface in that class too.");
        }

        return handler.TryHandleAsync(new(method.Info.Name, GetArguments(payload), Attempts, Error, Cause), cancellationToken);
    }

    /// <summary>Returns the arguments without those that Mesh has added, such as <c>$trace</c>.</summary>
    private static string GetArguments(ReadOnlyMemory<byte> payload)
    {
        if (!TypedCall.TryRead(payload.Span, out _, out _, out var arguments) || arguments.IsEmpty)
        {
            return "{}";
        }

        using var json = JsonDocument.Parse(payload[^arguments.Length..], new() { MaxDepth = int.MaxValue });
        var members = json.RootElement.EnumerateObject().Where(member => !member.Name.StartsWith('$')).Select(member =>
            $"{JsonSerializer.Serialize(member.Name)}:{Encoding.UTF8.GetString(JsonMarshal.GetRawUtf8Value(member.Value))}");
        return $"{{{string.Join(',', members)}}}";
    }
}
