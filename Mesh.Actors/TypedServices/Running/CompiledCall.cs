using System.Linq.Expressions;

namespace Mesh.TypedServices;

/// <summary>Calls of a contract's methods without reflection.</summary>
internal static class CompiledCall
{
    /// <summary>Compiles a call of the method; what it returns is converted to <typeparamref name="TReturned"/>.</summary>
    public static Func<object, object?[], CancellationToken, TReturned> Of<TReturned>(ContractMethod method)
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
        return Expression.Lambda<Func<object, object?[], CancellationToken, TReturned>>(returned, service, arguments, cancellation)
            .Compile();
    }
}
