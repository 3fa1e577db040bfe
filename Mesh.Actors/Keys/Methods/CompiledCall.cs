using System.Linq.Expressions;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Invokes a method of a contract.</summary>
/// <param name="service">The object that implements the contract.</param>
/// <param name="arguments">The arguments by position. The element at the token's position is ignored.</param>
/// <param name="cancellationToken">The method's token.</param>
internal delegate TReturned MethodInvoker<out TReturned>(object service, object?[] arguments, CancellationToken cancellationToken);

/// <summary>Compiles invokers for the methods of contracts, so that a call needs no reflection.</summary>
internal static class CompiledCall
{
    /// <summary>Compiles an invoker that converts the method's return value to <typeparamref name="TReturned"/>.</summary>
    public static MethodInvoker<TReturned> Compile<TReturned>(ContractMethod method)
    {
        var service = Expression.Parameter(typeof(object));
        var arguments = Expression.Parameter(typeof(object?[]));
        var cancellation = Expression.Parameter(typeof(CancellationToken));
        var call = Expression.Call(
            Expression.Convert(service, method.Info.DeclaringType!),
            method.Info,
            method.Info.GetParameters().Select(parameter => parameter.Position == method.Cancellation
                ? (Expression)cancellation
                : Expression.Convert(Expression.ArrayIndex(arguments, Expression.Constant(parameter.Position)), parameter.ParameterType)));
        var returned = method.ReturnsTask
            ? (Expression)Expression.New(typeof(TReturned).GetConstructor([method.Info.ReturnType])!, call)
            : call;
        return Expression.Lambda<MethodInvoker<TReturned>>(returned, service, arguments, cancellation).Compile();
    }
}
