using System.Security.Cryptography;
using System.Text;
using Mesh.Contracts;

namespace Mesh.TypedServices;

/// <summary>Provides <see cref="IMeshOperation"/>.</summary>
internal sealed class OperationFeature : IKeyFeature
{
    private const int IdBytes = 16;

    public IEnumerable<ParameterBinding> Bindings =>
    [
        new(typeof(IMeshOperation), ServiceNeeds.None, Bind) { ActsOnlyThroughCommit = true },
    ];

    private static ParameterFactory Bind(ParameterSite site) =>
        (in call) => new Operation(site.Contract.Name, call.Key, call.AttemptsId, call.Kind, call.DueTime);

    /// <summary>
    /// Other systems store the result, and an attempt may run on another version of Mesh, so this format must not change.
    /// </summary>
    private static string CreateId(string service, string? key, string attemptsId)
    {
        var name = $"{service}\0{key?.Length}\0{key}\0{ParsedRequestId.Parse(attemptsId).StableName}";
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)), 0, IdBytes);
    }

    private sealed class Operation(string service, string? key, string? attemptsId, MeshCallKind kind, DateTimeOffset? dueTime)
        : IMeshOperation
    {
        private string? _id;

        public string? Id => attemptsId is null ? null : _id ??= CreateId(service, key, attemptsId);

        public MeshCallKind Kind => kind;

        public DateTimeOffset? DueTime => dueTime;
    }
}
