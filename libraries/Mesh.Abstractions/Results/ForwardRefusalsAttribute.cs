namespace Mesh;

/// <summary>
/// Passes the refusal of a nested call on to the caller, with its code, message and details. Without this attribute, an uncaught refusal
/// of a nested call ends the request as <see cref="Outcome.HandlerFailed"/>.
/// </summary>
/// <remarks>Put the attribute on a contract, on the class that implements it, or on a method of either.</remarks>
[AttributeUsage(AttributeTargets.Interface | AttributeTargets.Class | AttributeTargets.Method)]
public sealed class ForwardRefusalsAttribute : Attribute;
