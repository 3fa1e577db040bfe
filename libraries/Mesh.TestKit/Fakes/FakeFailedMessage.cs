using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using Mesh.Keys;
using Mesh.TypedServices;

namespace Mesh;

/// <summary>Creates the argument of an <see cref="IFailedMessageHandler"/> for unit tests that create a service with <c>new</c>.</summary>
[SuppressMessage("ApiDesign", "RS0026", Justification = "The overloads differ in a required parameter.")]
public static class FakeFailedMessage
{
    /// <summary>Creates the failed message of a call, such as <c>jobs => jobs.SendWelcome(id)</c>.</summary>
    /// <typeparam name="T">The contract.</typeparam>
    /// <param name="call">A lambda that makes exactly one call. The call is recorded, and does not run.</param>
    /// <param name="error">The last error.</param>
    /// <param name="attempts">The number of attempts.</param>
    /// <param name="cause">The reason why the message is not retried.</param>
    /// <param name="configureJson">The delegate that your application passes to <see cref="MeshBuilder.ConfigureJson"/>, or null.</param>
    /// <exception cref="ArgumentException">The lambda makes no call, several calls, or a call that a message cannot make.</exception>
    [OverloadResolutionPriority(1)]
    public static FailedMessage Create<T>(
        Func<T, ValueTask> call, string error, int attempts, FailedMessageCause cause, Action<JsonSerializerOptions>? configureJson = null)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(error);
        var recorded = RecordedCall.Record(call, FakeMessages.MaxBytes, configureJson is null ? null : ContractJson.With(configureJson));
        return new(recorded.Source.Method.Info.Name, Encoding.UTF8.GetString(DefaultArguments.Remove(recorded.Arguments)), attempts, error, cause);
    }

    /// <inheritdoc cref="Create{T}(Func{T, ValueTask}, string, int, FailedMessageCause, Action{JsonSerializerOptions})"/>
    public static FailedMessage Create<T>(
        Func<T, Task> call, string error, int attempts, FailedMessageCause cause, Action<JsonSerializerOptions>? configureJson = null)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(call);
        return Create<T>(service => new ValueTask(call(service)), error, attempts, cause, configureJson);
    }
}
