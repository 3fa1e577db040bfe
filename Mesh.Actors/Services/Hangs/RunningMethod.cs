using System.Text;
using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh.Services;

/// <summary>The application's code that has the turn of a stored key.</summary>
/// <param name="kind">Why the code runs.</param>
internal sealed class RunningMethod(RequestKind kind)
{
    /// <summary>Set if the code runs for a job, which can be canceled.</summary>
    public RunningJob? Job { get; init; }

    /// <summary>The name of a message's method, or of a reminder; null for other kinds.</summary>
    public string? Name { get; init; }

    /// <summary>The number of a message; null for other kinds.</summary>
    public long? Number { get; init; }

    /// <summary>The payload of a call or a tick, which has the name of its method.</summary>
    public ReadOnlyMemory<byte> Payload { get; init; }

    /// <summary>When the method's token is canceled, as monotonic time; null for the deadline of the key's running request.</summary>
    public TimeSpan? Deadline { get; init; }

    /// <summary>The time limit of a message or a reminder; zero for other kinds.</summary>
    public TimeSpan Timeout { get; init; }

    /// <summary>Whether the code runs for a message or an event.</summary>
    public bool IsMessage => kind == RequestKind.Message;

    /// <summary>Names the method of a typed service's payload, as the subject of a sentence.</summary>
    public static string DescribeCall(ReadOnlySpan<byte> payload) =>
        TypedCall.TryRead(payload, out var method, out _, out _) ? $"the method '{Encoding.UTF8.GetString(method)}'" : "a method";

    /// <summary>Names the code, as the subject of a sentence.</summary>
    public string Describe() => kind switch
    {
        RequestKind.Message => $"the message '{Name}'",
        RequestKind.Reminder => $"the reminder '{Name}'",
        RequestKind.Activation => "the activation hook",
        RequestKind.Deactivation => "the deactivation hook",
        _ => DescribeCall(Payload.Span),
    };
}
