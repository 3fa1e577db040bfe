using System.Security.Cryptography;
using System.Text;
using Mesh.Contracts;

namespace Mesh.Keys;

/// <summary>Provides <see cref="IMeshOperation"/>.</summary>
internal sealed class OperationFeature : IKeyFeature
{
    private const int IdBytes = 16;

    public IEnumerable<ParameterBinding> Bindings =>
    [
        new(typeof(IMeshOperation), ServiceNeeds.None, Bind) { ActsOnlyThroughCommit = true },
    ];

    private static ParameterFactory Bind(ParameterSite site) => (in call) => new Operation(site.Contract.Name, call);

    /// <summary>
    /// Computes the operation's ID. The format must not change: other systems store the result, and a retry may run on another version of
    /// Mesh.
    /// </summary>
    private static string CreateId(string service, string attemptsId, in MethodContext call)
    {
        var id = ParsedRequestId.Parse(attemptsId);
        var isEventInMemory = call.Kind == MeshCallKind.Event && ParsedRequestId.IsFromCaller(attemptsId);
        var isChosenByCaller = ParsedRequestId.IsFromCaller(attemptsId) && !isEventInMemory;
        var name = isEventInMemory ? MemoryEventId.GetDelivery(attemptsId) : id.StableName;

        // Callers can choose the same ID for different requests, and Mesh notices that only while it remembers a reply. The name of a
        // nested call covers its own payload, but may be derived from such an ID.
        var caller = isChosenByCaller || id.IsNestedCall ? call.CallerIdentity : Guid.Empty;
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(Encoding.UTF8.GetBytes($"{service}\0{call.Key?.Length}\0{call.Key}\0{name}\0{caller:N}"));
        hash.AppendData(isChosenByCaller ? call.Payload.Span : default);
        return Convert.ToHexStringLower(hash.GetHashAndReset(), 0, IdBytes);
    }

    private sealed class Operation(string service, MethodContext call) : IMeshOperation
    {
        private string? _id;

        public string? Id => call.AttemptsId is { } attemptsId ? _id ??= CreateId(service, attemptsId, call) : null;

        public MeshCallKind Kind => call.Kind;

        public DateTimeOffset? DueTime =>
            call.Kind == MeshCallKind.Message ? ScheduledRuns.FindDueTime(call.Context, service, call.Key) ?? call.DueTime : call.DueTime;
    }
}
