using System.Collections.Immutable;
using System.Reflection;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>The <see cref="MessageOptionsAttribute"/> of each method of a service.</summary>
internal sealed class MethodOptions(ImmutableDictionary<MethodInfo, MessageOptionsAttribute> byContractMethod)
{
    public const int UnlimitedAttempts = int.MaxValue;

    public const int MaxAttempts = 99;
    private const int MaxTimeoutSeconds = 86_400;
    private const BindingFlags DeclaredMethods =
        BindingFlags.DeclaredOnly | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;

    private readonly TimeSpan? _longestTimeout = byContractMethod.Values.Max(options => options.Timeout);

    public static MethodOptions None { get; } = new([]);

    public bool IsEmpty => byContractMethod.IsEmpty;

    /// <summary>Reads the attributes of a class, and adds an error for each invalid attribute.</summary>
    public static MethodOptions Read(ServiceClass service, List<string> errors)
    {
        var found = ImmutableDictionary.CreateBuilder<MethodInfo, MessageOptionsAttribute>();
        foreach (var method in service.Contract.Methods)
        {
            var implementation = service.FindImplementation(method);
            if (method.Info.IsDefined(typeof(MessageOptionsAttribute)))
            {
                errors.Add(
                    $"{Describe(method.Info)} has [MessageOptions], which has no effect on a contract. Move the attribute to the method of "
                    + "the service's class. In a workflow, use StepOptions.");
            }
            else if (implementation.GetCustomAttribute<MessageOptionsAttribute>() is { } options)
            {
                errors.AddRange(Validate(options).Select(error => $"Invalid [MessageOptions] on {Describe(implementation)}: {error}"));
                found[method.Info] = options;
            }
        }

        return new(found.ToImmutable());
    }

    /// <summary>Returns the reason and the remedy for each attribute that has no effect.</summary>
    public static IEnumerable<string> FindIgnored(ServiceClass service)
    {
        foreach (var method in service.Contract.Methods.Where(method => (method.IsReadOnly || method.IsStream) && service.Options.Find(method) is not null))
        {
            yield return $"[MessageOptions] on {Describe(service.FindImplementation(method))} applies to messages, events and reminders, "
                + "which cannot call this method. Remove it.";
        }

        // Another node may offer another contract of the class, and another subclass may use a method of a base class.
        var used = service.Type.GetInterfaces()
            .Except([typeof(IFailedMessageHandler), typeof(IKeyLifecycle)])
            .SelectMany(type => service.Type.GetInterfaceMap(type).TargetMethods);
        foreach (var method in service.Type.GetMethods(DeclaredMethods).Where(method => method.IsDefined(typeof(MessageOptionsAttribute))).Except(used))
        {
            yield return $"[MessageOptions] is on {Describe(method)}, which implements no method of a contract. Move it to the method "
                + "that the message calls.";
        }
    }

    public MessageOptionsAttribute? Find(ContractMethod? method) => method is null ? null : byContractMethod.GetValueOrDefault(method.Info);

    /// <summary>Returns the longest timeout of any method.</summary>
    /// <param name="serviceTimeout">The service's <c>background-timeout</c>.</param>
    public TimeSpan GetLongestTimeout(TimeSpan serviceTimeout) => _longestTimeout > serviceTimeout ? _longestTimeout.Value : serviceTimeout;

    private static IEnumerable<string> Validate(MessageOptionsAttribute options)
    {
        if (options.GivenAttempts is < 1 or (> MaxAttempts and not UnlimitedAttempts))
        {
            yield return $"MaxAttempts is {options.MaxAttempts}; it must be from 1 to {MaxAttempts}, or ServiceSettings.UnlimitedAttempts.";
        }

        if (options.GivenSeconds is < 1 or > MaxTimeoutSeconds)
        {
            yield return $"TimeoutSeconds is {options.TimeoutSeconds}; it must be from 1 to {MaxTimeoutSeconds}. Split longer work into "
                + "several messages, or use a workflow.";
        }
    }

    private static string Describe(MethodInfo method) => $"{TypeNames.Of(method.DeclaringType!)}.{method.Name}";
}
