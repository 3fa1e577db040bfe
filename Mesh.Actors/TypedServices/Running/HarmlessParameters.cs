using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Mesh.TypedServices;

/// <summary>
/// The constructor parameters through which a method cannot act on uncommitted state. They decide <c>shared-commits = auto</c>.
/// </summary>
internal static class HarmlessParameters
{
    /// <summary><see cref="IMesh"/> is among them because its calls wait for the commit of the earlier calls.</summary>
    private static readonly Type[] Types =
    [
        typeof(IMesh), typeof(IMeshContext<>), typeof(TimeProvider), typeof(ILogger), typeof(ILogger<>), typeof(ILoggerFactory),
        typeof(IOptions<>), typeof(IOptionsSnapshot<>), typeof(IOptionsMonitor<>),
    ];

    public static bool Contains(Type type, KeyFeatures features) => features.FindBinding(type) is { ActsOnlyThroughCommit: true }
        || Types.Contains(type.IsConstructedGenericType ? type.GetGenericTypeDefinition() : type);
}
