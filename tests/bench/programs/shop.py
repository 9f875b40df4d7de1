"""A small shop that we wrote for pages.py, with the default engine and sessions of Flask-SQLAlchemy.

Each request loads its clerk, and so begins a transaction. A page that only reads ends with a rollback.
"""
import os

import flask
import flask_sqlalchemy

app = flask.Flask(__name__)
app.config.update(SQLALCHEMY_DATABASE_URI=os.environ["DATABASE_URL"], SECRET_KEY=os.urandom(16))
db = flask_sqlalchemy.SQLAlchemy(app)
ORDER = app.jinja_env.from_string("""<p>Logged in as {{ g.clerk.name }}
<h1>Order {{ order.id }} of {{ count }}, for {{ order.customer.name }}</h1>
<ul>{% for item in order.items %}<li>{{ item.name }}</li>{% endfor %}</ul>
{% for note in order.notes %}<p>{{ note.author.name }}: {{ note.text }}{% endfor %}""")


class Person(db.Model):
    id = db.Column(db.Integer, primary_key=True)
    name = db.Column(db.Text, unique=True)


class Order(db.Model):
    id = db.Column(db.Integer, primary_key=True)
    customer_id = db.Column(db.ForeignKey(Person.id))
    changed = db.Column(db.DateTime)
    customer = db.relationship(Person)
    items = db.relationship("Item")
    notes = db.relationship("Note")


class Item(db.Model):
    id = db.Column(db.Integer, primary_key=True)
    order_id = db.Column(db.ForeignKey(Order.id), index=True)
    name = db.Column(db.Text)


class Note(db.Model):
    id = db.Column(db.Integer, primary_key=True)
    order_id = db.Column(db.ForeignKey(Order.id), index=True)
    author_id = db.Column(db.ForeignKey(Person.id))
    text = db.Column(db.Text)
    author = db.relationship(Person)


@app.cli.command()
def install():
    db.create_all()
    admin = Person(name="admin")
    for number in range(1, 26):
        db.session.add(Order(id=number, customer=Person(name=f"Customer {number}"), items=[Item(name=f"Parcel {n}") for n in range(1, 11)],
                             notes=[Note(author=admin, text=f"Reminder {n}") for n in range(1, 4)]))
    db.session.commit()


@app.before_request
def load_clerk():
    if flask.request.endpoint != "log_in":
        flask.g.clerk = db.get_or_404(Person, flask.session["clerk"])


@app.get("/login/<name>")
def log_in(name):
    flask.session["clerk"] = db.one_or_404(db.select(Person).filter_by(name=name)).id
    return "Welcome"


@app.get("/orders/<int:number>")
def show_order(number):
    return flask.render_template(ORDER, order=db.get_or_404(Order, number), count=db.session.scalar(db.select(db.func.count(Order.id))))


@app.post("/orders/<int:number>/notes")
def add_note(number):
    db.get_or_404(Order, number).changed = db.func.now()
    db.session.add(Note(order_id=number, author=flask.g.clerk, text=flask.request.form["text"]))
    db.session.commit()
    return flask.redirect(flask.url_for("show_order", number=number))
