using System.Collections.Immutable;
using Mesh.Tests.Support;
using Mesh.TypedServices;

namespace Mesh.Tests.Abstractions;

/// <summary>What an interface promises, and why some promise too much.</summary>
public sealed class ContractReaderTests
{
    [Fact]
    public void MethodsAreKnownByTheNamesThatCallsCarry()
    {
        var contract = Assert.IsType<ServiceContract>(ServiceContract.Of(typeof(IOrders)).Contract);

        Assert.Equal("orders", contract.Name);
        Assert.Equal(["add", "add-all", "count", "place"], contract.Methods.Select(method => method.Name));
        Assert.Same(contract.Methods[1], contract.Find("AddMany"));
        Assert.Same(contract.Methods[3], contract.Find("PLACE"));
        Assert.Null(contract.Find("placeAsync"));
    }

    [Fact]
    public void AMethodSaysWhatItTakesAndReturns()
    {
        var contract = ServiceContract.Of(typeof(IOrders)).Contract!;
        var place = contract.Find("place")!;

        Assert.Equal(
            [("sku", true, false, null), ("count", false, false, 1), ("note", false, true, null), ("gift", false, true, null)],
            place.Parameters.Select(one => (one.Name, one.IsRequired, one.AllowsNull, one.Default)));
        Assert.Equal((typeof(Order), 4, false, true), (place.ResultType, place.Cancellation, place.IsReadOnly, place.ReturnsTask));
        Assert.Equal((typeof(int), true), (contract.Find("count")!.ResultType, contract.Find("count")!.IsReadOnly));
        Assert.Null(contract.Find("add")!.ResultType);
    }

    [Fact]
    public void AContractMayUseTheAttributesOfTheComponentModel() =>
        Assert.True(ServiceContract.Of(typeof(Elsewhere.IDescribed)).Contract!.Find("count")!.IsReadOnly);

    [Theory]
    [InlineData(typeof(INamesNothing), "INamesNothing is not a service contract")]
    [InlineData(typeof(IGeneric<int>), "ok")]
    [InlineData(typeof(Order), "Order is not a service contract")]
    [InlineData(typeof(IBadName), "IBadName: the service name \"Bad Name\" is invalid")]
    [InlineData(typeof(IEmpty), "IEmpty: the contract has no methods")]
    [InlineData(typeof(IProperty), "IProperty.Total: a contract cannot have a property")]
    [InlineData(typeof(IEvent), "IEvent.Changed: a contract cannot have an event")]
    [InlineData(typeof(IReturns), "IReturns.Now: the method returns Int32", "must return Task", "ValueTask")]
    [InlineData(typeof(IGenericMethod), "IGenericMethod.Take: a contract cannot have a generic method")]
    [InlineData(typeof(IReference), "IReference.Take:", "count", "by reference")]
    [InlineData(typeof(ISpan), "ISpan.Take: the parameter bytes has the type ReadOnlySpan<Byte>")]
    [InlineData(typeof(ITwoTokens), "ITwoTokens.Take: the method has two cancellation tokens")]
    [InlineData(typeof(IOverloads), "IOverloads.Add(Int32) and IOverloads.AddAsync(String): these methods have the same name, \"add\"")]
    [InlineData(typeof(IBadMethodName), "IBadMethodName.Take: the method name \"a b\" is invalid")]
    [InlineData(typeof(ICases), "ICases.Take:", "differ only in case", "sku and SKU")]
    [InlineData(typeof(IInherits), "IInherits.Dispose (inherited from IDisposable): the method returns Void")]
    [InlineData(typeof(ITuple), "ITuple.Take: the result is a tuple")]
    [InlineData(typeof(IEndless), "IEndless.All: a method that returns a stream must have [ReadOnly]")]
    [InlineData(typeof(IAction), "IAction.Take: the parameter change has the type Action")]
    public void AFaultNamesTheMethodAndTheReason(Type type, params string[] fault)
    {
        var (contract, faults) = ServiceContract.Of(type);

        if (fault is ["ok"])
        {
            Assert.Empty(faults);
            return;
        }

        Assert.Null(contract);
        Assert.StartsWith(fault[0], Assert.Single(faults), StringComparison.Ordinal);
        Mentions.All(Assert.Single(faults), fault);
    }

    [Fact]
    public void AllFaultsAreFoundAtOnce() => Mentions.Each(
        ServiceContract.Of(typeof(IWrong)).Faults,
        ["IWrong.First", "returns Void", "must return Task", "ValueTask", "IAsyncEnumerable"],
        ["IWrong.Second", "result is a tuple", "record"],
        ["IWrong.Second", "parameter what", "the type object"]);

    public sealed record Order(string Sku, int Count);

    public interface ICounts
    {
        [ReadOnly]
        ValueTask<int> Count();
    }

    [MeshService("orders")]
    public interface IOrders : ICounts
    {
        Task<Order> PlaceAsync(string sku, int count = 1, string? note = null, bool? gift = null, CancellationToken cancellation = default);

        ValueTask Add(Order order);

        [MeshMethod("add-all", "addMany")]
        Task Add(ImmutableArray<Order> orders);
    }

    public interface INamesNothing
    {
        Task Take();
    }

    [MeshService("generic")]
    public interface IGeneric<T>
    {
        Task<T> Take();
    }

    [MeshService("Bad Name")]
    public interface IBadName
    {
        Task Take();
    }

    [MeshService("empty")]
    public interface IEmpty;

    [MeshService("s")]
    public interface IProperty
    {
        int Total { get; }
    }

    [MeshService("s")]
    public interface IEvent
    {
        event EventHandler Changed;
    }

    [MeshService("s")]
    public interface IReturns
    {
        int Now();
    }

    [MeshService("s")]
    public interface IGenericMethod
    {
        Task<T> Take<T>();
    }

    [MeshService("s")]
    public interface IReference
    {
        Task Take(ref int count);
    }

    [MeshService("s")]
    public interface ISpan
    {
        Task Take(ReadOnlySpan<byte> bytes);
    }

    [MeshService("s")]
    public interface ITwoTokens
    {
        Task Take(CancellationToken one, CancellationToken two);
    }

    [MeshService("s")]
    public interface IOverloads
    {
        Task Add(int count);

        Task AddAsync(string sku);
    }

    [MeshService("s")]
    public interface IBadMethodName
    {
        [MeshMethod("a b")]
        Task Take();
    }

    [MeshService("s")]
    public interface ICases
    {
#pragma warning disable CA1708 // this is what the test is about
        Task Take(string sku, string SKU);
#pragma warning restore CA1708
    }

    [MeshService("s")]
    public interface IInherits : IDisposable
    {
        Task Take();
    }

    [MeshService("s")]
    public interface ITuple
    {
        Task<(int Count, string Sku)> Take();
    }

    [MeshService("s")]
    public interface IEndless
    {
        IAsyncEnumerable<int> All();
    }

    [MeshService("s")]
    public interface IAction
    {
        Task Take(Action change);
    }

    [MeshService("wrong")]
    public interface IWrong
    {
        void First();

        Task<(int, int)> Second(object what);
    }
}
