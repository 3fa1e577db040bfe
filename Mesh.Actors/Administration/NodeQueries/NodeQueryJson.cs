using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Mesh.Background;
using Mesh.Membership;

namespace Mesh.Administration;

/// <summary>
/// Source-generated JSON of queries and answers, in camel case. Input from other nodes is read strictly: every
/// required property must be present.
/// </summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    Converters = [typeof(FiniteNumberConverter), typeof(HostPortConverter)],
    MaxDepth = 16,
    AllowDuplicateProperties = false,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(Nothing))]
[JsonSerializable(typeof(OpinionsAnswer))]
[JsonSerializable(typeof(RunningWorkQuery))]
[JsonSerializable(typeof(RunningWorkAnswer))]
[JsonSerializable(typeof(CancelJobQuery))]
[JsonSerializable(typeof(DashboardActionQuery))]
[JsonSerializable(typeof(DashboardNotice))]
[JsonSerializable(typeof(DashboardFormClaim))]
[JsonSerializable(typeof(ServicesAnswer))]
[JsonSerializable(typeof(OwnersQuery))]
[JsonSerializable(typeof(OwnersAnswer))]
[JsonSerializable(typeof(DrainQuery))]
[JsonSerializable(typeof(DrainAnswer))]
[JsonSerializable(typeof(TrafficAnswer))]
[JsonSerializable(typeof(BusiestKeysQuery))]
[JsonSerializable(typeof(BusiestKeysAnswer))]
[JsonSerializable(typeof(MethodsQuery))]
[JsonSerializable(typeof(MethodsAnswer))]
[JsonSerializable(typeof(CertificatesAnswer))]
[JsonSerializable(typeof(StoreAnswer))]
[JsonSerializable(typeof(PaceStatus))]
[JsonSerializable(typeof(JobHistory))]
[JsonSerializable(typeof(PausesAnswer))]
[JsonSerializable(typeof(VoterQuery))]
[JsonSerializable(typeof(VoterAnswer))]
[JsonSerializable(typeof(HistoryQuery))]
[JsonSerializable(typeof(HistoryAnswer))]
internal sealed partial class NodeQueryJson : JsonSerializerContext
{
    /// <summary>
    /// Returns the metadata of a query or an answer. Created on demand: creating all at once would delay a node's start by 50 ms.
    /// </summary>
    public static JsonTypeInfo<T> Of<T>() => (JsonTypeInfo<T>)Default.GetTypeInfo(typeof(T))!;
}

/// <summary>A query without parameters.</summary>
internal sealed record Nothing
{
    public static Nothing Instance { get; } = new();
}
