using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>A request that was matched to a method of the contract, with its arguments deserialized.</summary>
/// <param name="Method">The method.</param>
/// <param name="Arguments">The arguments by position. The element at the token's position is ignored.</param>
/// <param name="Format">The format in which the caller expects the result; null for JSON.</param>
internal readonly record struct MethodCall(ContractMethod Method, object?[] Arguments, MeshFormatAttribute? Format);
