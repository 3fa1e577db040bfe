using System.Text;
using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>
/// Decides whether a call fits this node's version of a service. A caller gets a rejection. A deferred call, which is a message, an event
/// or a reminder, waits for another version instead.
/// </summary>
/// <param name="service">The service's class.</param>
/// <param name="contextTypes">The context types that this node registers.</param>
/// <param name="warnings">Reports the calls that do not fit.</param>
/// <param name="node">This node's name.</param>
internal sealed class CallCheck(ServiceClass service, ContextTypes contextTypes, CallWarnings warnings, string node)
{
    private readonly bool _needsKey = service.Has(ServiceNeeds.Key);

    public HotReloadGuard HotReload { get; init; } = HotReloadGuard.Shared;

    private ServiceContract Contract => service.Contract;

    /// <summary>Checks everything but the arguments. Returns null if the call may continue.</summary>
    public Reply? FindRejection(in Request request, ContractMethod method, ReadOnlySpan<byte> formatName)
    {
        if (!method.Takes(formatName))
        {
            return RejectFormat(method, formatName);
        }

        if (request.Key is null && _needsKey)
        {
            return Reply.Rejected(Reason.KeyRequired, $"the service '{Contract.Name}' requires a key, but the request has no key.");
        }

        if (request.Context is not null && CheckContext(request) is { } rejection)
        {
            return rejection;
        }

        return HotReload.ChangedType is { } changedType ? CheckAfterHotReload(request, method, changedType) : null;
    }

    /// <summary>Deserializes the arguments. Returns null if the call must get the rejection.</summary>
    public object?[]? ReadArguments(in Request request, ContractMethod method, ReadOnlyMemory<byte> bytes, bool isJson, out Reply rejection)
    {
        var isExactMatch = true;
        var arguments = isJson
            ? ArgumentReader.Read(method, bytes.Span, out var error, out isExactMatch, out var lost)
            : ArgumentReader.ReadFormatted(method, bytes, out error, out lost);
        if (!isExactMatch && request.Kind.IsDeferred() && FindMismatch(method, request, bytes, lost) is { } mismatch)
        {
            rejection = Postpone(mismatch);
            return null;
        }

        if (arguments is not null && lost is not null)
        {
            rejection = Reply.Rejected(
                Reason.UnknownMethod,
                $"{DescribeLostArgument(method, lost)}. Deploy a new parameter to all nodes before you use it, or omit the argument.");
            return null;
        }

        if (!isExactMatch && !request.Kind.IsDeferred() && FindMemberMismatch(method, bytes, request.IsExternal) is { } problem)
        {
            rejection = Reply.Rejected(Reason.UnknownMethod, problem);
            return null;
        }

        // A reply with an outcome is not stored for its request ID, so that another version can still run the request.
        rejection = arguments is null ? Reply.Malformed(ErrorText.Join("bad-arguments", error!)) with { Outcome = Outcome.Refused } : default;
        return arguments;
    }

    public Reply RejectPayload() =>
        CreateUnknownMethodReply("the payload is not a method call. Call a typed service through IMesh, or name a method in the URL.");

    public Reply RejectUnknownMethod(in Request request, string name)
    {
        var detail = $"the service has no method '{name}' on this node. Another node may have a newer version of the service.";
        if (!request.Kind.IsDeferred())
        {
            return CreateUnknownMethodReply(detail);
        }

        var remedy = EventMethod.TopicOf(name) is { } topic
            ? $"If the event type was renamed, restore its topic with [MeshTopic(\"{topic}\")]. If the method was removed on purpose, "
                + $"run \"pbm state unsubscribe {topic} {Contract.Name}\"."
            : $"If the method was renamed, keep its old name with [MeshMethod(\"new-name\", \"{name}\")].";
        return Postpone(CreateUnknownMethodReply($"{detail} {remedy}").Detail!);
    }

    private static string DescribeLostArgument(ContractMethod method, string argument) =>
        $"this version of {method.Name} has no parameter for the argument '{argument}'";

    private static string DescribeDisallowedMember(ContractMethod method, string member) =>
        $"this version of {method.Name} does not know the member '{member}', and the argument's type disallows unknown members";

    /// <summary>Returns why a direct call must not run with this version's argument types; null if it may run.</summary>
    /// <remarks>An HTTP caller may omit optional members and add others. The serializer refuses its disallowed members as bad arguments.</remarks>
    private static string? FindMemberMismatch(ContractMethod method, ReadOnlyMemory<byte> arguments, bool isExternal)
    {
        // Mesh keeps its own methods compatible.
        var comparison = method.IsSystem ? null : ArgumentComparison.CompareMembers(method, arguments, mayOmitOptional: isExternal);
        if (comparison?.DisallowedMember is { } member)
        {
            return isExternal ? null : $"{DescribeDisallowedMember(method, member)}. Retry after all nodes have the new member.";
        }

        return comparison?.Rename is { } rename ? $"an argument does not match this version of {method.Name}: {rename.Describe()}" : null;
    }

    private Reply RejectFormat(ContractMethod method, ReadOnlySpan<byte> formatName)
    {
        var accepted = method.Format is null ? "JSON" : $"JSON and {method.Format.Name}";
        return CreateUnknownMethodReply(
            $"the caller uses the format '{Encoding.UTF8.GetString(formatName)}', but this node accepts only {accepted}. Another node "
            + "may have a newer version of the service.");
    }

    private Reply? CheckAfterHotReload(in Request request, ContractMethod method, Type changedType)
    {
        warnings.OnRestartRequired(changedType);
        if (method.IsReadOnly)
        {
            return null;
        }

        var detail = HotReloadGuard.DescribeRefusal(changedType);
        return request.Kind.IsDeferred() ? Postpone(detail) : Reply.Unprocessable(ErrorText.Join("restart-required", detail));
    }

    private Reply? CheckContext(in Request request)
    {
        if (contextTypes.FindUnknownIdentity(request.Context!) is { } unknown)
        {
            return RejectUnknownContext(request, unknown);
        }

        return request.Kind.IsDeferred() && FindRenamedContext(request) is { } renamed ? Postpone(renamed) : null;
    }

    /// <summary>
    /// Rejects a call with an unknown context type. A version of the application that cannot identify the caller has no filter that checks
    /// the caller either.
    /// </summary>
    private Reply RejectUnknownContext(in Request request, string name)
    {
        var detail = $"the call has '{name}' in its request context, but the node {node} does not register that type. Deploy "
            + "mesh.AddContext to all nodes before you set the value.";
        return request.Kind.IsDeferred() ? Postpone(detail) : Reply.Rejected(Reason.ContextUnsupported, detail);
    }

    /// <summary>Returns why a deferred call must not run with this version's parameters; null if it may run.</summary>
    private string? FindMismatch(ContractMethod method, in Request request, ReadOnlyMemory<byte> arguments, string? lost)
    {
        if (method.IsSystem || ArgumentComparison.Compare(method, arguments) is not { } comparison)
        {
            return null;
        }

        if (comparison.HasRenamedMembers)
        {
            return $"the arguments do not match this version of {method.Name}, so the call waits. {comparison} "
                + "Restore a renamed parameter's name, or a renamed member's JSON name with [JsonPropertyName]. "
                + "If the old member was removed on purpose, declare it with [JsonIgnore]."
                + (method.On is null ? "" : " If two event types share the topic by accident, separate them with [MeshTopic].");
        }

        if (lost is not null)
        {
            return $"{DescribeLostArgument(method, lost)}, so the call waits for another version. If you have removed the parameter, "
                + "restore it until the stored calls have run.";
        }

        if (comparison.DisallowedMember is { } disallowed)
        {
            return $"{DescribeDisallowedMember(method, disallowed)}, so the call waits for another version.";
        }

        if (comparison.HasReplacedMembers)
        {
            warnings.OnArgumentsReplaced(Contract.Name, request.Key, method, comparison);
        }
        else if (method.On is null && comparison.UnknownMembers.FirstOrDefault() is { } member) // a subscriber may declare only some members
        {
            warnings.OnMemberIgnored(Contract.Name, request.Key, method, member);
        }

        return null;
    }

    /// <summary>Returns why a deferred call must not run with this version's context types; null if it may run.</summary>
    private string? FindRenamedContext(in Request request)
    {
        foreach (var value in request.Context!.Values)
        {
            // Mesh keeps its own types compatible.
            if (contextTypes.Find(value.Name) is not { } type || type.Type.Assembly == typeof(CallCheck).Assembly)
            {
                continue;
            }

            if (MemberComparison.CompareValue(type.JsonType, value.Json.ToArray()) is { HasRenamedMembers: true } comparison)
            {
                return $"the context value '{value.Name}' does not match this version of {TypeNames.Of(type.Type)}, so the call waits. "
                    + $"{comparison} Restore a renamed member's JSON name with [JsonPropertyName]. "
                    + "If the old member was removed on purpose, declare it with [JsonIgnore].";
            }
        }

        return null;
    }

    /// <summary>Makes a deferred call wait for another version of the service. The attempt does not count toward parking it.</summary>
    private Reply Postpone(string detail)
    {
        warnings.OnCallWaits(Contract.Name, detail);
        return Reply.Rejected(Reason.UnknownMethod, detail);
    }

    private Reply CreateUnknownMethodReply(string detail)
    {
        var names = Contract.Methods.Where(method => !method.IsInternal).Select(method => method.Name);
        return Reply.Rejected(Reason.UnknownMethod, $"{detail} The methods of '{Contract.Name}': {string.Join(", ", names)}.");
    }
}
