using System.Text;
using System.Text.Json;
using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>The rules for the inputs, signals and start options of workflows. Pure.</summary>
/// <remarks>A workflow applies them to each call. A sender applies them too, because nobody would see the refusal of a message.</remarks>
internal static class WorkflowArguments
{
    public const int MaxBytes = 128 * 1024;

    /// <summary>The default of the serializer.</summary>
    public const int DefaultMaxDepth = 64;

    /// <summary>The levels that Mesh's records add around a value. The application's options limit the depth of the whole.</summary>
    private const int EnvelopeDepth = 8;

    public static readonly TimeSpan MaxTimeout = TimeSpan.FromDays(3_650);

    public static bool IsWorkflow(Type contract) => contract.GetInterfaces().Any(type => IsConstructedFrom(type, typeof(IWorkflow<,>)));

    /// <summary>Checks a call of a workflow's contract.</summary>
    /// <param name="method">The method.</param>
    /// <param name="arguments">The arguments by position.</param>
    /// <exception cref="MeshException">The workflow would refuse the call in every state.</exception>
    public static void ThrowIfInvalid(ContractMethod method, object?[] arguments)
    {
        var declaring = method.Info.DeclaringType!;
        var isSignal = !IsConstructedFrom(declaring, typeof(IWorkflow<,>)) && !IsConstructedFrom(declaring, typeof(IWorkflowControl<>));
        if (isSignal && !method.Parameters.IsEmpty)
        {
            Check(method.Parameters[^1], "signal");
        }

        if (isSignal ? method.Parameters.Length > 1 : method.Info.Name == nameof(IWorkflow<,>.StartAsync))
        {
            Check(method.Parameters[0], "input");
        }

        if (!isSignal && arguments is [_, WorkflowStartOptions options])
        {
            ThrowIfInvalid(options);
        }

        void Check(ContractParameter parameter, string what) =>
            ThrowIfInvalid(JsonSerializer.Serialize(arguments[parameter.Position], parameter.Json), what, parameter.Type, method.Json);
    }

    /// <summary>Checks an input or a signal.</summary>
    /// <param name="value">The value as JSON.</param>
    /// <param name="what">What the value is, such as "input".</param>
    /// <param name="type">The type of the value.</param>
    /// <param name="json">The application's options.</param>
    /// <exception cref="MeshException">The value cannot be stored.</exception>
    public static void ThrowIfInvalid(string? value, string what, Type type, JsonSerializerOptions json)
    {
        if (value is null or "null")
        {
            throw MeshException.Refused("bad-arguments", $"The {what} is null. Pass a value of the type {TypeNames.Of(type)}.");
        }

        if (Validate(value, MaxBytes, json) is { } error)
        {
            throw MeshException.Refused("value-too-large", $"The {what} {error}");
        }
    }

    /// <exception cref="MeshException">The timeout is out of range.</exception>
    public static void ThrowIfInvalid(WorkflowStartOptions? options)
    {
        if (options?.Timeout <= TimeSpan.Zero || options?.Timeout > MaxTimeout)
        {
            throw MeshException.Refused("bad-arguments", $"The timeout is {options.Timeout}; it must be positive, and at most 3,650 days.");
        }
    }

    /// <summary>Returns why a JSON value cannot be stored, as the end of a sentence about the value; null if it can.</summary>
    public static string? Validate(string value, int maxBytes, JsonSerializerOptions json)
    {
        var bytes = Encoding.UTF8.GetByteCount(value);
        if (bytes > maxBytes)
        {
            return $"has {bytes} bytes as JSON; the maximum is {maxBytes}. Store the data elsewhere, and pass its ID.";
        }

        var maxDepth = json.MaxDepth == 0 ? DefaultMaxDepth : json.MaxDepth;
        return IsTooDeep(value, maxDepth) ? $"is nested more than {maxDepth - EnvelopeDepth} levels deep. Flatten it." : null;
    }

    public static bool IsTooDeep(string value, int maxDepth)
    {
        if (value.Length < 2 * (maxDepth - EnvelopeDepth))
        {
            return false;
        }

        var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(value), new() { MaxDepth = int.MaxValue });
        while (reader.Read())
        {
            if (reader.CurrentDepth > maxDepth - EnvelopeDepth)
            {
                return true;
            }
        }

        return false;
    }

    private static bool IsConstructedFrom(Type type, Type definition) =>
        type.IsGenericType && type.GetGenericTypeDefinition() == definition;
}
