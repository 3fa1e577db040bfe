using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Reflection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Mesh.Keys;

/// <summary>
/// The constructor parameters through which a method cannot act on uncommitted state. They decide <c>shared-commits = auto</c>.
/// </summary>
internal static class HarmlessParameters
{
    private const BindingFlags DeclaredFields =
        BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>The harmless types. <see cref="IMesh"/> is included because its calls wait for the commit of the earlier calls.</summary>
    private static readonly Type[] Types =
    [
        typeof(IMesh), typeof(IMeshContext<>), typeof(TimeProvider), typeof(ILogger), typeof(ILogger<>), typeof(ILoggerFactory),
        typeof(IOptions<>), typeof(IOptionsSnapshot<>), typeof(IOptionsMonitor<>),
    ];

    /// <summary>
    /// Whether a parameter is harmless. A keyed <see cref="IMesh"/> is not, because it is the client of another cluster and does not wait
    /// for any commit.
    /// </summary>
    public static bool Contains(ParameterInfo parameter, KeyFeatures features) =>
        Contains(parameter.ParameterType, features) && features.Provides(parameter) == features.Provides(parameter.ParameterType);

    public static bool Contains(Type type, KeyFeatures features) => features.FindBinding(type) is { ActsOnlyThroughCommit: true }
        || Types.Contains(type.IsConstructedGenericType ? type.GetGenericTypeDefinition() : type);

    /// <summary>Whether a class has a disposable field, which may be a client such as a static <c>HttpClient</c>.</summary>
    public static bool HasClientField(Type? service, KeyFeatures features) => service is not null
        && (service.GetFields(DeclaredFields).Any(field => IsClient(field.FieldType, features))
            || HasClientField(service.BaseType, features));

    private static bool IsClient(Type type, KeyFeatures features) =>
        !Contains(type, features) && type != typeof(ActivitySource) && type != typeof(Meter)
        && (type.IsAssignableTo(typeof(IDisposable)) || type.IsAssignableTo(typeof(IAsyncDisposable))
            || type.GenericTypeArguments.Any(argument => IsClient(argument, features)));
}
